module.exports = {
  preset: "@react-native/jest-preset",
  transform: { "^.+\\.(js|ts|tsx)$": ["babel-jest", { presets: ["babel-preset-expo"] }] },
  transformIgnorePatterns: ["node_modules/(?!@?react-native|expo)"],
  testMatch: ["<rootDir>/simulation/*.story.tsx"],
  testTimeout: 300_000,
};

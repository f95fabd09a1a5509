export default { test: { globals: true, include: ["stories/*"], testTimeout: 120_000, hookTimeout: 120_000 } };

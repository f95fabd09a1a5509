// `make chess` installs the library, and copies its code next to this file.
export * from "chess.js";

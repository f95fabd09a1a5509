// In the element's script, this module takes the place of ui/lexer.ts. What people type does not need that lexer.
import { useEffect, useState } from "react";
import type { Lex } from "../ui/lexer.js";

let lexer: { lex: Lex } | undefined;

/** Returns the lexer of full Markdown, or undefined until it has loaded. If it cannot load, the text stays plain. */
export function useLexer(needed: boolean): Lex | undefined {
  const [loaded, setLoaded] = useState(lexer);
  useEffect(() => {
    if (!needed || loaded) return;
    import("../ui/lexer.js").then((module) => setLoaded((lexer = module)), console.warn);
  }, [needed, loaded]);
  return loaded?.lex;
}

// build/bundles.js generates this module from src/ui/styles and element.css.
declare const css: string;
export default css;

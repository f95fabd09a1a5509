import type { AllStrings } from "./muster.ui.cjs";
/** Model-translated text for the prop `strings` of `ChatProvider`. No native speaker has reviewed it. */
export declare const strings: AllStrings;

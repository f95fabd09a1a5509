/** A text for each of a language's plural categories, with `#` for the number. A missing one is like `other`. */
type Forms = Partial<Record<Intl.LDMLPluralRule, string>> & { other: string };

/** Returns a function that turns the forms of a text into a function of the count. */
export function pluralsOf(locale: string): (forms: Forms) => (count: number) => string {
  const rules = new Intl.PluralRules(locale);
  return (forms) => (count) => (forms[rules.select(count)] ?? forms.other).replace("#", count.toLocaleString(locale));
}

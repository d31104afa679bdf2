// Finds the LaTeX formulas in a model's text, and turns them into MathML.
import temml from 'temml';
import 'temml/dist/Temml-Local.css';

export interface Formula {
  /** With its delimiters. */
  raw: string;
  latex: string;
  isDisplayed: boolean;
}

/** A formula has no empty line and no code. */
const inner = /((?:(?!\n\s*\n)[^`])+?)/.source;
const delimited = new RegExp(String.raw`^(?:\\\(${inner}\\\)|\\\[${inner}\\\]|\$\$${inner}\$\$)`);
/** Prices and variables have dollars, too: "$5 or $6", "$a=$b", "$(pwd)/$(date)". */
const inDollars = /^\$(?!\s)((?:\\.|[^\\$`\n])*(?:\\.|[^\\$`\s]))\$(?![\w({$])/;
const isProse = (text: string) => /\s[a-z]{2}/i.test(text) && !/[\\^_=+]/.test(text);

/** Returns the formula with which `text` begins, if any. `before` is the text that precedes it. */
export function formulaAt(text: string, before = ''): Formula | undefined {
  const found = delimited.exec(text) ?? inDollars.exec(text);
  if (!found) return undefined;
  const latex = found.slice(1).join('');
  if (text[0] === '$' && (isProse(latex) || /[\w$]/.test(before.slice(-1)))) return undefined;
  return { raw: found[0], latex, isDisplayed: /^(\\\[|\$\$)/.test(text) };
}

/** Returns MathML with `data-style` in place of `style`, or undefined if the LaTeX is wrong. */
export function mathOf({ latex, isDisplayed }: Formula): string | undefined {
  // To TeX, % begins a comment, $ ends the formula, and 2^30 is 2³0. No model means that.
  const meant = latex.replace(/\\?([%$])/g, '\\$1').replace(/\^(\d{2,})/g, '^{$1}');
  // Temml breaks no line in display mode, so a phone would not show a long formula's result.
  const displayMode = isDisplayed && /\\(begin|tag|sum|prod|lim)/.test(latex);
  try {
    return temml
      .renderToString(meant, { displayMode, throwOnError: true, wrap: 'tex' })
      .replace(/^<math>/, isDisplayed ? '<math display="block">' : '$&')
      .replaceAll(' style="', ' data-style="');
  } catch {
    return undefined;
  }
}

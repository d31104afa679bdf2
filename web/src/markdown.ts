// Text of models as a document. Nothing in it runs, loads anything, or hides where a link goes.
// Where Markdown would swallow a character that may mean something, the text stays as written.
import DOMPurify from 'dompurify';
import hljs from 'highlight.js/lib/core';
import bash from 'highlight.js/lib/languages/bash';
import c from 'highlight.js/lib/languages/c';
import cpp from 'highlight.js/lib/languages/cpp';
import css from 'highlight.js/lib/languages/css';
import go from 'highlight.js/lib/languages/go';
import java from 'highlight.js/lib/languages/java';
import javascript from 'highlight.js/lib/languages/javascript';
import json from 'highlight.js/lib/languages/json';
import python from 'highlight.js/lib/languages/python';
import rust from 'highlight.js/lib/languages/rust';
import sql from 'highlight.js/lib/languages/sql';
import typescript from 'highlight.js/lib/languages/typescript';
import xml from 'highlight.js/lib/languages/xml';
import yaml from 'highlight.js/lib/languages/yaml';
import {
  Marked,
  type MarkedExtension,
  type TokenizerAndRendererExtension,
  type TokenizerExtension,
  type Tokens,
} from 'marked';
import { type Formula, formulaAt, mathOf } from './formulas.ts';

const known = {
  bash,
  c,
  cpp,
  css,
  go,
  java,
  javascript,
  json,
  python,
  rust,
  sql,
  typescript,
  xml,
  yaml,
};
for (const [name, grammar] of Object.entries(known)) hljs.registerLanguage(name, grammar);

/** What becomes more than text, beside lists, tables, emphasis and code. */
export interface Allowed {
  links: boolean;
  formulas: boolean;
}

const escaped = (text: string) => text.replace(/[&<>]/g, (it) => `&#${it.charCodeAt(0)};`);
const asWritten = ({ raw }: { raw: string }) => escaped(raw).replaceAll('\n', '<br>');

/** The character before stars that multiply or match, and the stars: 2*3, 2**8, *.txt, a/**. */
const operators = new RegExp(
  [
    /[\p{L}\p{N})\]%]\*(?=[\p{L}\p{N}\p{Sc}(√]|-\d)/u,
    /[a-z\d)\]]\*\*(?=[a-z\d(]|-\d)/,
    /\/\*+(?=[/.])|\*(?=\.\w)|\^\*/,
  ]
    .map((it) => it.source)
    .join('|'),
  'giu',
);
const withoutOperators = (text: string) => text.replace(operators, (it) => it.replaceAll('*', 'x'));

/** Bold beside full-width punctuation, which has no spaces around it, is not bold for GFM. */
const bold: TokenizerAndRendererExtension = {
  name: 'bold',
  level: 'inline',
  start: (text) => text.indexOf('**'),
  tokenizer(text, before) {
    const found = /^\*\*(?![\s*])([^*\n]*[^*\s])\*\*(?!\*)/.exec(text);
    if (!found) return undefined;
    const opening = (before.at(-1)?.raw.slice(-1) ?? '') + text.slice(0, 4);
    if (!withoutOperators(opening).includes('**')) return undefined;
    return { type: 'strong', raw: found[0], tokens: this.lexer.inlineTokens(found[1]!) };
  },
};

// A tokenizer returns false to let Marked's own one work, and undefined to leave the text alone.
const never = () => undefined;
/** These begin no list, quotation or heading: "408.", "1969. That is when", ">= 5", a lone sign. */
const literal = /^ *(\d{3,}[.)]|>[=\d]|(\d+[.)]|[-+*>#]|> [-+=^<>\d., ]+) *(\n|$))/;
const unlessLiteral = (text: string) => (literal.test(text) ? undefined : false);
const cellsIn = (row: string) =>
  row
    .trim()
    .replace(/\\.|^\||\|$/g, '')
    .split('|').length;

const faithful: MarkedExtension = {
  gfm: true,
  breaks: true,
  extensions: [bold],
  hooks: { emStrongMask: (text) => withoutOperators(text).replaceAll('__', 'xx') }, // __init__
  tokenizer: {
    html: never,
    tag: never,
    def: never,
    lheading: never,
    list: unlessLiteral,
    blockquote: unlessLiteral,
    heading: unlessLiteral,
    emStrong: (text, masked) => (masked.at(-text.length) === text[0] ? false : undefined),
    // Other backslashes belong to paths and patterns.
    escape: (text) => (/^\\[*_$#%&|`](?!\.\w)/.test(text) ? false : undefined),
    br: (text) => (text.startsWith('\\') ? undefined : false),
    // One ~ is a range in Chinese: "3~4 days".
    del: (text) => (text.startsWith('~~') ? false : undefined),
  },
  renderer: {
    image: asWritten,
    checkbox: ({ raw }) => raw,
    listitem({ raw, text, tokens }) {
      const [, number, sign] = /^\s*(?:(\d+)|(.))/.exec(raw)!;
      const content = this.parser.parse(tokens);
      const room = `margin-left: ${Math.max(0, (number?.length ?? 0) - 2)}ch`;
      if (number) return `<li value="${number}" data-style="${room}">${content}</li>`;
      // This may be a line of a sum.
      const isSign = sign === '+' || /^\p{Sc}?[\d.,]* *(\n|$)/u.test(text);
      return `<li data-style="${isSign ? `list-style-type: '${sign} '` : ''}">${content}</li>`;
    },
    // Markdown has no other way than <br> to break a cell's line.
    tablerow: ({ text }) => `<tr>${text.replace(/([^>])&#60;br ?\/?&#62;(?!<\/)/g, '$1<br>')}</tr>`,
    // GFM drops the cells that the header lacks, and all but a language after a fence.
    table: ({ raw, header }) =>
      raw.split('\n').some((it) => cellsIn(it) > header.length) && `<pre>${escaped(raw)}</pre>`,
    code: ({ lang, text }) =>
      !/^([a-z][\w+#-]*)?$/i.test(lang ?? '') && `<pre>${escaped(`${lang}\n${text}`)}</pre>`,
  },
};

const inlineFormula: TokenizerExtension = {
  name: 'formula',
  level: 'inline',
  start: (text) => text.search(/\\[([]|\$/),
  tokenizer(text, before) {
    const found = formulaAt(text, before.at(-1)?.raw);
    return found && { type: 'formula', ...found };
  },
};

/** Keeps the lines of a displayed formula together, also those that look like a list's. */
const blockFormula: TokenizerAndRendererExtension = {
  name: 'lines',
  level: 'block',
  start: (text) => text.search(/\n *(\\\[|\$\$)/),
  tokenizer(text) {
    const found = formulaAt(text.replace(/^ {0,3}/, ''));
    if (!found?.raw.includes('\n')) return undefined;
    const raw = text.slice(0, text.indexOf(found.raw) + found.raw.length);
    return { type: 'lines', raw, tokens: this.lexer.inlineTokens(found.raw) };
  },
  renderer({ tokens }) {
    return `<p>${this.parser.parseInline(tokens!)}</p>`;
  },
};

function htmlOf(text: string, { links, formulas }: Allowed): string {
  const formula = (it: Tokens.Generic) =>
    (formulas && mathOf(it as typeof it & Formula)) || asWritten(it);
  const scripts = /&#60;(su[bp])&#62;([^\s&]+)&#60;\/\1&#62;/g; // x<sup>2</sup>
  const marked = new Marked(faithful, {
    extensions: [blockFormula, { ...inlineFormula, renderer: formula }],
    renderer: {
      link: (it) => (links && /^(https?|mailto):/i.test(it.href) ? false : asWritten(it)),
      text: (it) =>
        it.type === 'text' &&
        !it.tokens &&
        escaped(it.raw).replace(scripts, formulas ? '<$1>$2</$1>' : '$&'),
    },
  });
  try {
    return marked.parse(text, { async: false });
  } catch {
    return asWritten({ raw: text }); // a model in a loop can nest lists deeper than the stack
  }
}

const purifier = DOMPurify(window);

function showTarget(link: HTMLAnchorElement) {
  link.target = '_blank';
  link.rel = 'noopener noreferrer';
  const host = link.protocol.startsWith('http') ? link.host : link.href;
  // The text must begin with the whole host: "mybank.example" only contains "bank.example".
  const shown = link.textContent?.trim().replace(/^(https?:\/\/|mailto:)/i, '') ?? '';
  if (shown.split(/[/?#]/)[0] !== host.replace(/^mailto:/, '')) link.after(` (${host})`);
}

function highlight(page: DocumentFragment) {
  for (const code of page.querySelectorAll<HTMLElement>('pre code')) {
    const name = /language-([\w+#-]+)/.exec(code.className)?.[1];
    if (name && hljs.getLanguage(name)) hljs.highlightElement(code);
  }
}

const tags =
  'a blockquote br code del em h1 h2 h3 h4 h5 h6 hr li ol p pre span strong sub sup ' +
  'table tbody td th thead tr ul';

/** Returns the text as a document's nodes. Pictures and HTML stay the text that they are. */
export function rendered(text: string, allowed: Allowed): DocumentFragment {
  const page = purifier.sanitize(htmlOf(text, allowed), {
    RETURN_DOM_FRAGMENT: true,
    USE_PROFILES: { mathMl: true },
    ADD_TAGS: tags.split(' '),
    ADD_ATTR: ['class', 'start', 'title', 'value'],
    FORBID_ATTR: ['id', 'mathbackground', 'mathcolor', ...(allowed.links ? [] : ['href'])],
  });
  if (!page) return new DocumentFragment();
  // The page's policy forbids styles in markup. A colour could hide a text.
  for (const it of page.querySelectorAll<HTMLElement>('[data-style]'))
    it.style.cssText = `${it.dataset.style}; color: inherit`;
  highlight(page);
  for (const link of page.querySelectorAll<HTMLAnchorElement>('a[href]')) showTarget(link);
  return page;
}

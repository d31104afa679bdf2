// Text of models as a document. Nothing in it runs, loads anything, or hides where a link goes.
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
import { Marked, type TokenizerAndRendererExtension } from 'marked';
import temml from 'temml';

const known = { bash, c, cpp, css, go, java, javascript, json, python, rust, sql, typescript, xml, yaml };
for (const [name, grammar] of Object.entries(known)) hljs.registerLanguage(name, grammar);

/** Formulas between \( \), \[ \], $$ $$, and $ $ without a space at its inner ends. */
function formulas(level: 'block' | 'inline', pattern: RegExp): TokenizerAndRendererExtension {
  const name = `${level}Formula`;
  return {
    name,
    level,
    // Where one may begin, within a line. A block begins with its line.
    ...(level === 'inline' && { start: (text: string) => text.match(/\\[([]|\$/)?.index }),
    tokenizer(text) {
      const found = pattern.exec(text);
      if (!found) return undefined;
      return { type: name, raw: found[0], text: found.slice(1).find(Boolean) ?? '' };
    },
    renderer: ({ text }) =>
      temml
        .renderToString(text as string, { displayMode: level === 'block', throwOnError: false })
        .replace(/ style="[^"]*"/g, ''), // the page forbids them, and the browser would report each
  };
}

/** Bold beside full-width punctuation, which has no spaces around it, is not bold for GFM. */
const bold: TokenizerAndRendererExtension = {
  name: 'bold',
  level: 'inline',
  start: (text) => text.indexOf('**'),
  tokenizer(text) {
    const found = /^\*\*(?![\s*])([^*\n]*[^*\s])\*\*(?!\*)/.exec(text);
    if (!found) return undefined;
    return { type: 'bold', raw: found[0], tokens: this.lexer.inlineTokens(found[1]!) };
  },
  renderer({ tokens }) {
    return `<strong>${this.parser.parseInline(tokens ?? [])}</strong>`;
  },
};

/** Tags that models use for formatting. Any other, such as List<String> or <your name>, is text. */
const formatting = new RegExp(
  `^</?(${'a b br code details div em h1 h2 h3 h4 h5 h6 hr i kbd li mark ol p pre s small span ' +
    'strong sub summary sup table tbody td th thead tr u ul'})\\b`.replaceAll(' ', '|'),
  'i',
);
const escaped = (text: string) => text.replace(/[&<>]/g, (it) => `&#${it.charCodeAt(0)};`);

const marked = new Marked({
  gfm: true,
  breaks: true,
  renderer: { html: ({ text }) => (formatting.test(text) ? text : escaped(text)) },
  // One ~ is a range in Chinese: "3~4 days".
  tokenizer: { del: (text) => (text.startsWith('~~') ? false : undefined) },
  extensions: [
    bold,
    formulas('block', /^(?:\\\[([\s\S]+?)\\\]|\$\$([\s\S]+?)\$\$)(?:\n|$)/),
    formulas('inline', /^(?:\\\((.+?)\\\)|\\\[(.+?)\\\]|\$\$(.+?)\$\$|\$(?!\s)([^$\n]*[^$\s])\$(?!\d))/),
  ],
});

const never = () => undefined;
/** Leaves links, pictures and HTML as the text that they are. */
const markedInert = new Marked({
  gfm: true,
  breaks: true,
  tokenizer: {
    del: (text) => (text.startsWith('~~') ? false : undefined),
    html: never,
    tag: never,
    def: never,
    link: never,
    autolink: never,
    url: never,
  },
  renderer: { checkbox: ({ checked }) => (checked ? '[x] ' : '[ ] ') },
  extensions: [bold],
});
const inertTags = 'blockquote br code del em h1 h2 h3 h4 h5 h6 hr li ol p pre strong table tbody td th thead tr ul';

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

/**
 * Returns an answer about documents as nodes: lists, tables, emphasis and code, but no link, picture
 * or HTML. A stranger may have written the document, and the model may have obeyed it.
 */
export function renderedInert(text: string): DocumentFragment {
  const page = purifier.sanitize(markedInert.parse(text, { async: false }), {
    RETURN_DOM_FRAGMENT: true,
    ALLOWED_TAGS: inertTags.split(' '),
    ALLOWED_ATTR: ['align', 'class', 'start'],
  });
  if (!page) return new DocumentFragment();
  highlight(page);
  return page;
}

/** Returns the text as a document's nodes. */
export function rendered(text: string): DocumentFragment {
  const html = marked.parse(text, { async: false });
  const page = purifier.sanitize(html, {
    RETURN_DOM_FRAGMENT: true,
    USE_PROFILES: { html: true, mathMl: true },
    FORBID_TAGS: ['img', 'picture', 'video', 'audio', 'source', 'form', 'input', 'button', 'style'],
    FORBID_ATTR: ['style', 'id', 'name', 'hidden'],
    ALLOWED_URI_REGEXP: /^(?:https?|mailto):/i,
  });
  if (!page) return new DocumentFragment();
  highlight(page);
  for (const link of page.querySelectorAll<HTMLAnchorElement>('a[href]')) showTarget(link);
  return page;
}

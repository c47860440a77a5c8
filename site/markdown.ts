import assert from 'node:assert/strict';
import { slug } from 'github-slugger';
import type { MarkdownOptions, MarkdownRenderer } from 'vitepress';

type Rule = NonNullable<MarkdownRenderer['renderer']['rules']['text']>;

/** The HTML that pages may use. Anything else in angle brackets is a placeholder, such as <NAME>. */
const HTML = /^\s*<(!--|\/?(a|br|details|div|img|kbd|p|picture|source|sub|summary|sup)[\s/>])/;

/** VitePress reads a page as a Vue template with extensions. Ours are written for GitHub. */
export const markdown: MarkdownOptions = {
  anchor: { slugify: (heading) => slug(heading) },
  attrs: { disable: true },
  config: (md) => md.disable('emoji').use(literalBraces).use(literalPlaceholders).use(diagrams),
};

function ruleOf(md: MarkdownRenderer, name: string): Rule {
  const rule = md.renderer.rules[name];
  assert(rule, `markdown-it has no rule "${name}"`);
  return rule;
}

function literalBraces(md: MarkdownRenderer): void {
  for (const name of ['text', 'code_inline', 'code_block']) {
    const render = ruleOf(md, name);
    md.renderer.rules[name] = (...args) => render(...args).replaceAll('{', '&#123;');
  }
}

function literalPlaceholders(md: MarkdownRenderer): void {
  const htmlOr =
    (asText: (content: string) => string): Rule =>
    (tokens, index) => {
      const content = tokens[index]?.content ?? '';
      return HTML.test(content) ? content : asText(content);
    };
  md.renderer.rules.html_inline = htmlOr(md.utils.escapeHtml);
  md.renderer.rules.html_block = htmlOr((content) => `<p>${md.renderInline(content)}</p>`);
}

function diagrams(md: MarkdownRenderer): void {
  const fence = ruleOf(md, 'fence');
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token?.info.trim() !== 'mermaid') return fence(tokens, index, ...rest);
    return `<MermaidDiagram source="${md.utils.escapeHtml(token.content)}" />`;
  };
}

import { slug } from 'github-slugger';

/** The HTML that pages may use. Anything else in angle brackets is a placeholder, such as <NAME>. */
const HTML = /^\s*<(!--|\/?(a|br|details|div|img|kbd|p|picture|source|sub|summary|sup)[\s/>])/;

/** VitePress reads a page as a Vue template with extensions. Ours are written for GitHub. */
export const markdown = {
  anchor: { slugify: (heading) => slug(heading) },
  attrs: { disable: true },
  config: (md) => md.disable('emoji').use(literalBraces).use(literalPlaceholders).use(diagrams),
};

function literalBraces({ renderer: { rules } }) {
  for (const name of ['text', 'code_inline', 'code_block']) {
    const render = rules[name];
    rules[name] = (...args) => render(...args).replaceAll('{', '&#123;');
  }
}

function literalPlaceholders(md) {
  const htmlOr = (asText) => (tokens, index) => {
    const { content } = tokens[index];
    return HTML.test(content) ? content : asText(content);
  };
  md.renderer.rules.html_inline = htmlOr(md.utils.escapeHtml);
  md.renderer.rules.html_block = htmlOr((content) => `<p>${md.renderInline(content)}</p>`);
}

function diagrams(md) {
  const { fence } = md.renderer.rules;
  md.renderer.rules.fence = (tokens, index, ...rest) => {
    const { info, content } = tokens[index];
    if (info.trim() !== 'mermaid') return fence(tokens, index, ...rest);
    return `<MermaidDiagram source="${md.utils.escapeHtml(content)}" />`;
  };
}

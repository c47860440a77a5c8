import { parsers, printers } from 'prettier/plugins/markdown';

/*
 * Prettier pads each table cell to the width of its column. One long cell then makes every row long.
 * With this plugin only tables that fit into a line are padded. oxfmt, which formats all other files, has no plugins.
 */

const { mdast } = printers;
const print = (path, options, ...rest) =>
  mdast.print(path, path.node.type === 'table' ? { ...options, proseWrap: 'never' } : options, ...rest);

export default { parsers, printers: { mdast: { ...mdast, print } } };

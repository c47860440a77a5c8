import { Contexts, LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import { renderList, type Column } from '../../render/list.js';
import { exact, onOneLine } from '../../render/visible.js';
import { forEach, listFormat, type AddCommand, type ListOptions } from '../shared.js';
import { shown, type Shown } from './shown.js';

const COLUMNS: readonly Column<Shown>[] = [
  { key: 'ID', header: 'ID', value: ({ Name }) => Name, extra: true },
  { key: 'Name', header: 'NAME', value: ({ Name }) => Name, cell: (row) => (row.Current ? `${row.Name} *` : row.Name) },
  { key: 'Current', header: 'CURRENT', value: ({ Current }) => Current, extra: true },
  { key: 'Description', header: 'DESCRIPTION', value: ({ Description }) => onOneLine(Description) },
  { key: 'Hosts', header: 'HOSTS', value: ({ Hosts }) => Hosts.join() },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display names')
    .action(
      app.direct<ListOptions>(async (_, options) => {
        const rows: Shown[] = [];
        const names = [LOCAL_CONTEXT, ...new Contexts(app.io.env).names()];
        const code = await forEach(app, names, (name) => Promise.resolve(void rows.push(shown(app, name))));
        app.io.out(exact(renderList(rows, COLUMNS, listFormat(options))));
        return code;
      }),
    );
};

/**
 * `swarm context ls`: lists the CLI's contexts. As in Docker or kubectl, a context is a saved, named connection to a
 * swarm.
 */
import { ContextStore, LOCAL_CONTEXT } from '../../endpoint/contexts.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput, escapeToOneLine } from '../../render/escape.js';
import { runForEach, getListFormat, type AddCommand, type ListOptions } from '../shared.js';
import { getContextSummary, type ContextSummary } from './summary.js';

/** A column with `extra` is not in the default table, but --format can show it. */
const COLUMNS: readonly ListColumn<ContextSummary>[] = [
  { key: 'ID', header: 'ID', value: ({ Name }) => Name, extra: true },
  { key: 'Name', header: 'NAME', value: ({ Name }) => Name, cell: (row) => (row.Current ? `${row.Name} *` : row.Name) },
  { key: 'Current', header: 'CURRENT', value: ({ Current }) => Current, extra: true },
  { key: 'Description', header: 'DESCRIPTION', value: ({ Description }) => escapeToOneLine(Description) },
  { key: 'Hosts', header: 'HOSTS', value: ({ Hosts }) => Hosts.join() },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display names')
    .action(
      app.direct<ListOptions>(async (_, options) => {
        const rows: ContextSummary[] = [];
        const names = [LOCAL_CONTEXT, ...new ContextStore(app.io.env).listNames()];
        const code = await runForEach(app, names, (name) =>
          Promise.resolve(void rows.push(getContextSummary(app, name))),
        );
        app.io.out(toRawOutput(renderList(rows, COLUMNS, getListFormat(options))));
        return code;
      }),
    );
};

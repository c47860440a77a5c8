import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Silence } from '../../../proto/gen/swarm/v1/Silence.js';
import { humanDuration, naturalOrder } from '../../../lib/human.js';
import { renderList, type Column } from '../../render/list.js';
import { exact } from '../../render/visible.js';
import { listFormat, type AddCommand, type ListOptions } from '../shared.js';

const columnsAt = (now: Millis): Column<Silence>[] => [
  { key: 'ID', header: 'ID', value: ({ id }) => id, extra: true },
  { key: 'Scope', header: 'SCOPE', value: ({ scope }) => scope },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'EndsIn', header: 'ENDS IN', value: ({ until }) => humanDuration(parseTime(until) - now) },
  { key: 'Until', header: 'UNTIL', value: ({ until }) => until, extra: true },
  { key: 'Author', header: 'AUTHOR', value: ({ author }) => author },
  { key: 'Comment', header: 'COMMENT', value: ({ comment }) => comment },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display IDs')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { silences } = await app.cluster.listSilences({});
        silences.sort((a, b) => naturalOrder(a.id, b.id));
        app.io.out(exact(renderList(silences, columnsAt(app.io.clock.now()), listFormat(options))));
      }),
    );
};

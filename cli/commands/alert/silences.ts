/**
 * `swarm alert silences`: lists the silences, each of which mutes the alerts about a service, a stack, a node or the
 * whole cluster for some time.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import type { Silence } from '../../../proto/gen/swarm/v1/Silence.js';
import { formatHumanDuration, compareNaturally } from '../../../lib/human.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { getListFormat, type AddCommand, type ListOptions } from '../shared.js';

const createColumns = (now: Millis): ListColumn<Silence>[] => [
  { key: 'ID', header: 'ID', value: ({ id }) => id, extra: true },
  { key: 'Scope', header: 'SCOPE', value: ({ scope }) => scope },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'EndsIn', header: 'ENDS IN', value: ({ until }) => formatHumanDuration(parseTime(until) - now) },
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
        silences.sort((a, b) => compareNaturally(a.id, b.id));
        app.io.out(toRawOutput(renderList(silences, createColumns(app.io.clock.now()), getListFormat(options))));
      }),
    );
};

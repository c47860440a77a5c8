/**
 * `swarm ui ls`: lists who has access to the web UI. Each row is a "grant": the stored name, role and expiry of a
 * sign-in, or of an unused sign-in link.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { formatHumanDuration, compareNaturally } from '../../../lib/human.js';
import type { Grant } from '../../../proto/gen/swarm/v1/Grant.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { getListFormat, type AddCommand, type ListOptions } from '../shared.js';

const createColumns = (now: Millis): ListColumn<Grant>[] => [
  { key: 'ID', header: 'ID', value: ({ id }) => id },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'Role', header: 'ROLE', value: ({ role }) => role },
  { key: 'State', header: 'STATE', value: ({ credential }) => (credential === 'link' ? 'Invited' : 'Signed in') },
  {
    key: 'Since',
    header: 'SINCE',
    value: ({ updated_at }) => `${formatHumanDuration(now - parseTime(updated_at))} ago`,
  },
  { key: 'EndsIn', header: 'ENDS IN', value: ({ until }) => formatHumanDuration(parseTime(until) - now) },
  { key: 'Until', header: 'UNTIL', value: ({ until }) => until, extra: true },
  { key: 'Author', header: 'INVITED BY', value: ({ author }) => author },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display IDs')
    .addHelpText('after', '\nThe sign-ins of a running "swarm ui" are not listed: they end with that command.')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { grants } = await app.cluster.listGrants({});
        grants.sort((a, b) => compareNaturally(a.name, b.name) || parseTime(a.created_at) - parseTime(b.created_at));
        app.io.out(toRawOutput(renderList(grants, createColumns(app.io.clock.now()), getListFormat(options))));
      }),
    );
};

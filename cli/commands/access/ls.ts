/**
 * `swarm access ls`: lists who has access to the cluster. Each entry (a `Grant`) is the name, role and expiry of a
 * client certificate, a sign-in to the web UI or a sign-in link. A user with the role `deploy` may change only the
 * grant's `stacks`. Besides their own objects, these stacks may use only the `shared` ones, such as "network:proxy".
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { formatHumanDuration, compareNaturally } from '../../../lib/human.js';
import type { Grant } from '../../../proto/types.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { getListFormat, type AddCommand, type ListOptions } from '../shared.js';

/** For calls that change grants: names the command to run if a call's outcome is unknown. */
export const ACCESS_CALL_OPTIONS = { checkCommand: 'swarm access ls' };

export const CREDENTIAL_LABELS: Readonly<Record<Grant['credential'], string>> = {
  certificate: 'certificate',
  sign_in: 'sign-in',
  link: 'link',
};

const createColumns = (now: Millis): ListColumn<Grant>[] => [
  { key: 'ID', header: 'ID', value: ({ id }) => id },
  { key: 'Name', header: 'NAME', value: ({ name }) => name },
  { key: 'Role', header: 'ROLE', value: ({ role }) => role },
  { key: 'Stacks', header: 'STACKS', value: ({ stacks }) => stacks.join(', ') },
  { key: 'Shared', header: 'SHARED', value: ({ shared }) => shared.join(', ') },
  { key: 'Kind', header: 'KIND', value: ({ credential }) => CREDENTIAL_LABELS[credential] },
  { key: 'EndsIn', header: 'ENDS IN', value: ({ until }) => formatHumanDuration(parseTime(until) - now) },
  { key: 'Until', header: 'UNTIL', value: ({ until }) => until, extra: true },
  { key: 'Author', header: 'GIVEN BY', value: ({ author }) => author },
];

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display IDs')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { grants } = await app.cluster.listGrants({ with_certificates: true });
        grants.sort((a, b) => compareNaturally(a.name, b.name) || parseTime(a.created_at) - parseTime(b.created_at));
        app.io.out(toRawOutput(renderList(grants, createColumns(app.io.clock.now()), getListFormat(options))));
      }),
    );
};

/**
 * `swarm dns take`: lets the swarm manage a DNS name that already has records at the user's DNS provider. The leader
 * then replaces those records with its own (a "takeover"). The command first shows which records will be replaced.
 */
import { swarmError } from '../../../lib/errors.js';
import { findDnsZone } from '../../../model/dns/names.js';
import { normalizeHost } from '../../../model/route/syntax.js';
import type { App } from '../../app.js';
import { renderTakeoverPlan } from '../../render/dns.js';
import { confirm } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import { runForEach, type AddCommand } from '../shared.js';
import { waitForZones, type DnsZoneList } from './zones.js';

interface Options {
  dryRun?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name...>', 'the host of a route, or a --name of its zone')
    .option('--dry-run', 'Only show the plan')
    .addOption(createYesOption('Do not ask before the change'))
    .addHelpText(
      'after',
      `
The leader replaces exactly the records in the plan, and keeps the name from then on. Other types, such as MX and TXT,
stay. This also allows a name that only the role deploy asks for.`,
    )
    .action(
      app.action<Options>((names, options) =>
        runForEach(app, names, (name) => takeOverName(app, normalizeHost(name), options)),
      ),
    );
};

async function takeOverName(app: App, name: string, { dryRun }: Options): Promise<void> {
  const { io } = app;
  /**
   * An empty `plan` only requests a preview. Sending the preview's `plan` (a digest) back confirms exactly that change.
   */
  const preview = await app.cluster.takeDnsName({ name, plan: '' });
  if (preview.remove.length + preview.add.length === 0) return io.err(`The swarm already manages ${name}.\n`);
  io.out(renderTakeoverPlan(preview));
  if (dryRun) return;
  if (!(await confirm(app, `Take over ${name}?`)))
    throw swarmError('DNS_NOT_TAKEN', { name, why: 'it was not confirmed. Answer "y", or give --yes' });
  await app.cluster.takeDnsName({ name, plan: preview.plan });

  /**
   * A takeover is pending (`isOpen`) while the DNS zone still lists it. The state 'kept' means that the leader now
   * maintains the name's records.
   */
  const getTakeoverStatus = ({ zones }: DnsZoneList) => {
    const zone = findDnsZone(name, zones);
    const { state, detail = '' } = zone?.status.names.find((one) => one.name === name) ?? {};
    const isPending = zone?.takeovers.some((one) => one.name === name);
    return { isOpen: isPending, state, problem: zone?.status.failure || (state === 'failed' ? detail : '') };
  };
  const {
    isOpen: isPending,
    state,
    problem,
  } = getTakeoverStatus(await waitForZones(app, (response) => !getTakeoverStatus(response).isOpen));
  if (!isPending && state === 'kept') return io.err(`The swarm now manages ${name}.\n`);
  const why = isPending
    ? `${problem || 'the provider is slow'}. The leader goes on trying: see "swarm dns ls"`
    : 'its records or its route have changed meanwhile';
  throw swarmError('DNS_NOT_TAKEN', { name, why });
}

/**
 * `swarm dns take`: lets the swarm manage a DNS name that already has records, after showing which records it will
 * replace.
 */
import { swarmError } from '../../../lib/errors.js';
import { zoneOf } from '../../../model/dns/names.js';
import { normalHost } from '../../../model/route/syntax.js';
import type { App } from '../../app.js';
import { takeoverPlan } from '../../render/dns.js';
import { confirm, forEach, type AddCommand } from '../shared.js';
import { zonesWhen, type Zones } from './zones.js';

interface Options {
  dryRun?: boolean;
  yes?: boolean;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('<name...>', 'the host of a route, or a --name of its zone')
    .option('--dry-run', 'Only show the plan')
    .option('-y, --yes', 'Do not ask before the change')
    .addHelpText(
      'after',
      `
The leader replaces exactly the records in the plan, and keeps the name from then on. Other types, such as MX and TXT,
stay. This also allows a name that only the role deploy asks for.`,
    )
    .action(
      app.action<Options>((names, options) => forEach(app, names, (name) => take(app, normalHost(name), options))),
    );
};

async function take(app: App, name: string, { dryRun, yes }: Options): Promise<void> {
  const { io } = app;
  const planned = await app.cluster.takeDnsName({ name, plan: '' });
  if (planned.remove.length + planned.add.length === 0) return io.err(`The swarm already manages ${name}.\n`);
  io.out(takeoverPlan(planned));
  if (dryRun) return;
  if (!yes && !(await confirm(app, `Take over ${name}?`)))
    throw swarmError('DNS_NOT_TAKEN', { name, why: 'it was not confirmed. Answer "y", or give --yes' });
  await app.cluster.takeDnsName({ name, plan: planned.plan });

  const stateIn = ({ zones }: Zones) => {
    const zone = zoneOf(name, zones);
    const { state, detail = '' } = zone?.status.names.find((one) => one.name === name) ?? {};
    const isOpen = zone?.takeovers.some((one) => one.name === name);
    return { isOpen, state, problem: zone?.status.failure || (state === 'failed' ? detail : '') };
  };
  const { isOpen, state, problem } = stateIn(await zonesWhen(app, (listed) => !stateIn(listed).isOpen));
  if (!isOpen && state === 'kept') return io.err(`The swarm now manages ${name}.\n`);
  const why = isOpen
    ? `${problem || 'the provider is slow'}. The leader goes on trying: see "swarm dns ls"`
    : 'its records or its route have changed meanwhile';
  throw swarmError('DNS_NOT_TAKEN', { name, why });
}

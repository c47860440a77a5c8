/** `swarm node reboot`: reboots hosts over SSH, one at a time, moving each host's tasks away first. */
import { millisToNanos, nanosToMillis, type Millis } from '../../../lib/clock.js';
import { hasCode, messageOf, swarmError } from '../../../lib/errors.js';
import { capital } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { someOf } from '../../../lib/some-of.js';
import { nodeName } from '../../../model/node/name.js';
import type { PlanRebootRequest } from '../../../proto/gen/swarm/v1/PlanRebootRequest.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { collect } from '../../flags/define.js';
import { parseDuration } from '../../flags/units.js';
import { Hosts } from '../../hosts/hosts.js';
import { carryOut, MARGIN_MS, type Reboots } from '../../hosts/reboot/carry-out.js';
import { rebootable, surveyOf } from '../../hosts/reboot/on-host.js';
import { planReboots, renderPlan } from '../../hosts/reboot/plan.js';
import type { NodeStep } from '../../hosts/rolling/plan.js';
import { firstView, idsOf, visitNodes } from '../../hosts/rolling/visit.js';
import { confirm, type AddCommand } from '../shared.js';

interface Options {
  all?: boolean;
  skip?: string[];
  yes?: boolean;
  dryRun?: boolean;
  force?: boolean;
  timeout: string;
}

const HELP = `
Reboots followers, the leader, and then workers. Before each host goes, its tasks move to other nodes, and its address
leaves DNS. Tasks with local volumes wait for it. The command stops at the first host that does not return.

It reaches each host by ssh, as "swarm upgrade" does. With autolock, it unlocks the managers.

Examples:
  swarm node reboot --all --dry-run
  swarm -H ssh://root@10.0.0.1 node reboot --all
  swarm node reboot --yes host-2 host-3`;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[node...]', 'names, ids or beginnings of ids')
    .option('--all', 'Reboot all nodes')
    .option('--skip <node>', 'Leave this node as it is', collect)
    .option('-y, --yes', 'Do not ask before the reboots')
    .option('--force', 'Stop a member of a clustered store even while another one is down or not ready')
    .option('--dry-run', 'Check the hosts and show the plan, and do not reboot')
    .option(
      '--timeout <duration>',
      'How long a node may take to get ready for its reboot, and to become healthy afterwards',
      '15m',
    )
    .addHelpText('after', HELP)
    .action(app.action<Options>((refs, options) => reboot(app, refs, options)));
};

async function reboot(app: App, refs: readonly string[], options: Options): Promise<ExitCode> {
  const { io } = app;
  if (refs.length > 0 === (options.all === true))
    throw swarmError('USAGE', { why: `name the nodes to reboot, or use --all${options.all ? ', but not both' : ''}` });
  const timeout = timeoutOf(options.timeout);
  const first = await firstView(app, options);
  const [named, skipped] = [await idsOf(app, refs), await idsOf(app, options.skip)];
  const nodes = first.nodes.filter(({ id }) => (options.all === true || named.includes(id)) && !skipped.includes(id));
  if (nodes.length === 0) throw swarmError('USAGE', { why: '--skip leaves no node to reboot' });
  const force = options.force ? { force: true } : {};
  const ask = (request: Partial<PlanRebootRequest>) => app.cluster.planReboot(request, { readsOnly: true });

  return Hosts.during(app, async (pool) => {
    const { hosts, visits, view } = await visitNodes(app, pool, nodes, surveyOf);
    const { unlock_key: unlockKey } = await app.cluster.getUnlockKey({});
    const plan = planReboots({ view: await view(), visits, own: pool.own, hasAutolock: unlockKey !== '' });
    if (plan.obstacles.length > 0)
      throw swarmError('REBOOT_REFUSED', { lines: plan.obstacles.map((each) => `\n${each}`).join('') });
    const interruptions: string[] = [];
    for (const { node } of plan.steps)
      interruptions.push(...(await ask({ ref: node.id, action: 'preview', ...force })).warnings);
    io.out(renderPlan(plan, (id) => hosts.get(id)?.name ?? '', interruptions));
    if (options.dryRun) return exitCodes.done;
    if (!options.yes && !(await confirm(app, 'Reboot?'))) {
      io.err('Nothing was changed. To reboot without the question, add --yes.\n');
      return exitCodes.failed;
    }
    return interruptibly(app, plan.steps, {
      hosts: new Map([...hosts].map(([id, host]) => [id, rebootable(host)])),
      begin: (ref, time) => ask({ ref, action: 'begin', time: millisToNanos(time), ...force }),
      cancel: (ref) => ask({ ref, action: 'cancel' }),
      say: (line) => io.err(`${line}\n`),
      clock: io.clock,
      view,
      unlockKey,
      timeout,
    });
  });
}

function timeoutOf(text: string): Millis {
  const [timeout, most] = [nanosToMillis(parseDuration('--timeout', text)), limits.reboot_ms_max - MARGIN_MS];
  if (timeout > 0 && timeout <= most) return timeout;
  throw swarmError('INVALID_FIELD', { field: '--timeout', value: text, expected: `1s to ${most / 60_000}m` });
}

/**
 * Runs the reboots. The first Ctrl-C cancels a reboot that is only prepared, and the command reports which nodes
 * remain. A second Ctrl-C exits at once.
 */
async function interruptibly(
  { io }: App,
  steps: readonly NodeStep[],
  reboots: Omit<Reboots, 'signal'>,
): Promise<ExitCode> {
  const stop = new AbortController();
  const release = io.onStop(() => {
    release();
    stop.abort();
  });
  try {
    await carryOut({ ...reboots, signal: stop.signal }, steps);
  } catch (error) {
    if (!stop.signal.aborted || !hasCode(error, 'REBOOT_STOPPED')) throw error;
    io.err(`${capital(messageOf(error))}\n`);
    return exitCodes.interrupted;
  } finally {
    release();
  }
  const done = steps.filter(({ endsCommand }) => !endsCommand).map(({ node }) => nodeName(node));
  if (done.length > 0) io.out(`Rebooted and healthy: ${someOf(done)}.\n`);
  if (done.length < steps.length) io.out('This host reboots now.\n');
  return exitCodes.done;
}

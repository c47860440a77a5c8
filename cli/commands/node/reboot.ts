/** `swarm node reboot`: reboots hosts over SSH, one at a time, moving each host's tasks away first. */
import { millisToNanos, nanosToMillis, type Millis } from '../../../lib/clock.js';
import { hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import { capitalize } from '../../../lib/human.js';
import { limits } from '../../../lib/limits.js';
import { formatShortList } from '../../../lib/short-list.js';
import { getNodeName } from '../../../model/node/name.js';
import type { PlanRebootRequest } from '../../../proto/gen/swarm/v1/PlanRebootRequest.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { runAndReportDisruptions } from '../disruptions.js';
import { collectValues } from '../../flags/define.js';
import { parseDuration } from '../../flags/units.js';
import { HostPool } from '../../hosts/host-pool.js';
import { runReboots, MANAGER_TIMEOUT_MARGIN_MS, type RebootContext } from '../../hosts/reboot/run-reboots.js';
import { toRebootableHost, inspectBootSetup } from '../../hosts/reboot/on-host.js';
import { planReboots, renderRebootPlan } from '../../hosts/reboot/plan.js';
import type { RollingStep } from '../../hosts/rolling/plan.js';
import { fetchInitialView, resolveNodeIds, inspectHosts } from '../../hosts/rolling/inspect-hosts.js';
import { confirm } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import type { AddCommand } from '../shared.js';

interface Options {
  all?: boolean;
  skip?: string[];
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
    .option('--skip <node>', 'Leave this node as it is', collectValues)
    .addOption(createYesOption('Do not ask before the reboots'))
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
  const timeout = parseTimeout(options.timeout);
  /** The swarm's state, with all its nodes, before any host is contacted. */
  const initialSwarmState = await fetchInitialView(app, options);
  const [namedIds, skippedIds] = [await resolveNodeIds(app, refs), await resolveNodeIds(app, options.skip)];
  const nodes = initialSwarmState.nodes.filter(
    ({ id }) => (options.all === true || namedIds.includes(id)) && !skippedIds.includes(id),
  );
  if (nodes.length === 0) throw swarmError('USAGE', { why: '--skip leaves no node to reboot' });
  const force = options.force ? { force: true } : {};
  /**
   * Calls the managers about one node's reboot. The action 'preview' returns warnings about what the reboot would
   * interrupt, 'begin' has the managers prepare the node for it, and 'cancel' undoes that.
   */
  const callPlanReboot = (request: Partial<PlanRebootRequest>) =>
    app.cluster.planReboot(request, { isIdempotent: true });

  return HostPool.use(app, async (pool) => {
    const { hosts, inspections, fetchView } = await inspectHosts(app, pool, nodes, inspectBootSetup);
    const { unlock_key: unlockKey } = await app.cluster.getUnlockKey({});
    const plan = planReboots({
      view: await fetchView(),
      inspections,
      localNodeId: pool.localNodeId,
      hasAutolock: unlockKey !== '',
    });
    if (plan.obstacles.length > 0)
      throw swarmError('REBOOT_REFUSED', { lines: plan.obstacles.map((obstacle) => `\n${obstacle}`).join('') });
    const interruptions: string[] = [];
    for (const { node } of plan.steps)
      interruptions.push(...(await callPlanReboot({ ref: node.id, action: 'preview', ...force })).warnings);
    io.out(renderRebootPlan(plan, (id) => hosts.get(id)?.name ?? '', interruptions));
    if (options.dryRun) return exitCodes.done;
    if (!(await confirm(app, 'Reboot?'))) {
      io.err('Nothing was changed. To reboot without the question, add --yes.\n');
      return exitCodes.failed;
    }
    const rebootContext: Omit<RebootContext, 'signal'> = {
      hosts: new Map([...hosts].map(([id, host]) => [id, toRebootableHost(host)])),
      begin: (ref, time) => callPlanReboot({ ref, action: 'begin', time: millisToNanos(time), ...force }),
      cancel: (ref) => callPlanReboot({ ref, action: 'cancel' }),
      report: (line) => io.err(`${line}\n`),
      clock: io.clock,
      fetchView,
      unlockKey,
      timeout,
    };
    // Nothing can be reported once this host itself reboots.
    const detach = plan.steps.some(({ endsCommand }) => endsCommand);
    return runAndReportDisruptions(app, { node_ids: nodes.map(({ id }) => id) }, { detach }, () =>
      runInterruptibly(app, plan.steps, rebootContext),
    );
  });
}

function parseTimeout(text: string): Millis {
  const [timeout, maxTimeout] = [
    nanosToMillis(parseDuration('--timeout', text)),
    limits.reboot_ms_max - MANAGER_TIMEOUT_MARGIN_MS,
  ];
  if (timeout > 0 && timeout <= maxTimeout) return timeout;
  throw swarmError('INVALID_FIELD', { field: '--timeout', value: text, expected: `1s to ${maxTimeout / 60_000}m` });
}

/**
 * Runs the reboots. The first Ctrl-C cancels the current node's reboot if it is still being prepared, and the command
 * reports which nodes remain. A second Ctrl-C exits at once.
 */
async function runInterruptibly(
  { io }: App,
  steps: readonly RollingStep[],
  rebootContext: Omit<RebootContext, 'signal'>,
): Promise<ExitCode> {
  const stop = new AbortController();
  const removeListener = io.onStop(() => {
    removeListener();
    stop.abort();
  });
  try {
    await runReboots({ ...rebootContext, signal: stop.signal }, steps);
  } catch (error) {
    if (!stop.signal.aborted || !hasCode(error, 'REBOOT_STOPPED')) throw error;
    io.err(`${capitalize(getErrorMessage(error))}\n`);
    return exitCodes.interrupted;
  } finally {
    removeListener();
  }
  /** Leaves out the host on which this command itself runs (`endsCommand`), whose reboot the command cannot await. */
  const rebooted = steps.filter(({ endsCommand }) => !endsCommand).map(({ node }) => getNodeName(node));
  if (rebooted.length > 0) io.out(`Rebooted and healthy: ${formatShortList(rebooted)}.\n`);
  if (rebooted.length < steps.length) io.out('This host reboots now.\n');
  return exitCodes.done;
}

/** `swarm service rebalance`: moves tasks so that the replicas of services are spread evenly over the nodes again. */
import { Option } from 'commander';
import type { TaskMove } from '../../../proto/gen/swarm/v1/TaskMove.js';
import { isUpdating } from '../../../model/service/update-state.js';
import type { App } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { createAliasOption } from '../../flags/scripting.js';
import { poll } from '../../progress/poll.js';
import { classifyMoves, type MovesByOutcome } from '../../../model/convergence/moves.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { runAndReportDisruptions } from '../disruptions.js';
import { announceDowntimes } from '../downtime.js';
import { listTasksOfServices } from '../service-tasks.js';
import { chooseDisplay, type WaitFlags } from '../await-services.js';
import { fetchNodeNames, type AddCommand } from '../shared.js';

interface Options extends WaitFlags {
  plan?: boolean;
  format?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[service...]', 'names, ids or beginnings of ids (default: all replicated services)')
    .option('--plan', 'Show which tasks would move, and move none')
    .addOption(createAliasOption('--dry-run', 'plan'))
    .option(
      '--format <string>',
      "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.Name}}'",
    )
    .option('-q, --quiet', 'Suppress progress output')
    .addHelpText('after', '\nExamples:\n  swarm service rebalance --plan\n  swarm service rebalance web worker');
  command.addOption(new Option('-d, --detach', 'Exit immediately instead of waiting until the tasks have moved'));
  command.action(
    app.action<Options>(async (services, options) => {
      const plan_only = options.plan === true;
      const checkCommand = `swarm service ps ${services.join(' ') || 'SERVICE'}`;
      const { moves, downtimes } = await app.cluster.rebalance(
        { services, plan_only },
        { isIdempotent: plan_only, checkCommand },
      );
      announceDowntimes(app, downtimes);
      const names = await fetchNodeNames(app, true);
      if (moves.length === 0) app.io.err(`Nothing to move: ${await explainNoMoves(app, services)}.\n`);
      else
        app.io.out(
          toRawOutput(renderList(moves, createColumns(names), { format: options.format ?? '', quiet: false })),
        );
      if (plan_only || options.detach || moves.length === 0) return exitCodes.done;
      const scope = { services: downtimes.map(({ service }) => service) };
      return runAndReportDisruptions(app, scope, options, () => waitForMoves(app, moves, options));
    }),
  );
};

/**
 * Returns why no task moves. Tasks that an update is about to replace are not moved, however unevenly they are spread.
 */
async function explainNoMoves(app: App, refs: readonly string[]): Promise<string> {
  const services =
    refs.length > 0
      ? await Promise.all(refs.map((ref) => app.cluster.getService({ ref })))
      : (await app.cluster.listServices({})).services.map(({ service }) => service);
  const updating = services.filter((service) => service.spec.mode.replicated && isUpdating(service));
  if (updating.length === 0) return 'the tasks are already spread as evenly as possible';
  const names = updating.map(({ spec }) => spec.name).join(', ');
  return `the update of ${names} is running and places its tasks again: run this command when it is complete`;
}

function createColumns(nodeNames: ReadonlyMap<string, string>): ListColumn<TaskMove>[] {
  return [
    { key: 'Name', header: 'TASK', value: formatTaskName },
    { key: 'From', header: 'FROM', value: (move) => nodeNames.get(move.from_node_id) ?? move.from_node_id },
    { key: 'To', header: 'TO', value: (move) => nodeNames.get(move.to_node_id) ?? move.to_node_id },
    { key: 'ID', header: 'ID', value: (move) => move.task_id, extra: true },
  ];
}

/** Waits until the tasks have moved. The exit code is 1 if a move was abandoned. */
async function waitForMoves(app: App, moves: readonly TaskMove[], flags: WaitFlags): Promise<ExitCode> {
  const services = moves.map(({ service_id }) => service_id);
  let progress: MovesByOutcome = { moved: [], abandoned: [], waiting: [] };
  const outcome = await poll(app, chooseDisplay(app, flags), async () => {
    progress = classifyMoves(moves, await listTasksOfServices(app, services));
    const done = progress.waiting.length === 0;
    const text = `${progress.moved.length} out of ${moves.length} tasks moved`;
    return { done, lines: [{ key: 'moved', text, isFinal: done }] };
  });
  if (outcome !== 'done') {
    app.io.err('Operation continuing in background.\nUse `swarm service ps` to check progress.\n');
    return exitCodes.interrupted;
  }
  for (const move of progress.abandoned)
    app.io.err(`Error: ${formatTaskName(move)} was not moved: its new node could not run it\n`);
  return progress.abandoned.length === 0 ? exitCodes.done : exitCodes.failed;
}

const formatTaskName = ({ service_name, slot }: TaskMove): string => `${service_name}.${slot}`;

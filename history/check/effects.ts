/** In a swarm that nothing disturbs, a harmless command succeeds as it is typed, and has its effect. */
import type { Millis } from '../../lib/clock.js';
import type { ContainerRun } from '../backend.js';
import { getOutput, type CommandRecord, type Effect, type History } from '../history.js';
import { AFTERMATH, changesSwarm, formatCommand, isRefused, isUnfinished, listRunning } from './facts.js';
import type { Violation } from './violation.js';

/** After a fault, or work that a command has left to the managers, `status` must have said that all is well again. */
function isUndisturbed({ faults, commands, reports }: History, command: CommandRecord): boolean {
  const start = command.requestedAt ?? command.start;
  const unfinished = commands.filter(
    (each) => each.start < start && !isRefused(each) && (isUnfinished(each) || changesSwarm(each)),
  );
  const disturbedUntil = Math.max(
    ...faults.filter((fault) => fault.start <= command.end).map(({ end }) => end + AFTERMATH),
    ...unfinished.map(({ end }) => end),
  );
  if (disturbedUntil === -Infinity) return true;
  const report = reports.findLast(({ at }) => at <= start);
  return report !== undefined && report.at > disturbedUntil && report.problems.length === 0 && !report.isBusy;
}

function hasEffect(history: History, command: CommandRecord, effect: Effect, at: Millis): boolean {
  const start = command.requestedAt ?? command.start;
  if (effect.type === 'move') {
    const listHosts = (time: Millis): string[] =>
      listRunning(history, time)
        .filter(({ mounts }) => mounts.some(({ source }) => source === effect.volume))
        .map(({ host }) => host);
    const [before, hosts] = [listHosts(start), listHosts(at)];
    const isTarget = (host: string): boolean => (effect.to === undefined ? !before.includes(host) : host === effect.to);
    return hosts.length > 0 && hosts.every(isTarget);
  }
  const { service, count, env = {}, areNew, avoids } = effect;
  const runs = listRunning(history, at).filter((run) => run.service === service);
  const isExpected = (run: ContainerRun): boolean =>
    Object.entries(env).every(([name, value]) => run.env[name] === value) &&
    (!areNew || run.start >= start) &&
    run.host !== avoids;
  return (count === undefined ? runs.length > 0 : runs.length === count) && runs.every(isExpected);
}

export function checkHarmlessCommands(history: History): Violation[] {
  const changes = history.runs.flatMap(({ start, end }) => (end === undefined ? start : [start, end]));
  return history.commands.flatMap((command): Violation[] => {
    const { expects, outcome, end } = command;
    if (!expects || !isUndisturbed(history, command)) return [];
    const line = `"swarm ${formatCommand(command)}"`;
    if (outcome !== 'ok')
      return [{ rule: 'needless refusal', at: end, message: `${line} fails:\n${getOutput(command)}`, command }];
    // Replaced containers may still be stopping.
    const moments = [end, ...changes.filter((at) => at > end && at <= end + AFTERMATH)];
    return expects
      .filter((effect) => !moments.some((at) => hasEffect(history, command, effect, at)))
      .map((effect) => {
        const message = `${line} succeeds without the effect ${JSON.stringify(effect)}`;
        return { rule: 'no effect', at: end, message, command };
      });
  });
}

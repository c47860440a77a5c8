/** The commands that advice can offer, and how it learns what they would do. See README.md. */
import type { PausableWork } from '../../lib/slices.js';

/** A command that changes data or placement. Its questions count as answered with yes. */
export type AdvisedCommand =
  /** An empty `nodeId` stands for `--empty`. */
  | { kind: 'volume use'; volumeId: string; nodeId: string }
  | { kind: 'volume use --standby' | 'volume move'; volumeId: string }
  | { kind: 'volume restore'; volumeId: string; alone?: boolean }
  | { kind: 'node restore'; nodeIds: string[] }
  | { kind: 'node rm'; nodeId: string }
  /** A drain has the deadline 0. */
  | { kind: 'node update'; nodeId: string; availability: 'active' | 'drain' }
  /** Of the stack, or of the service if `stack` is "". The revision 0 is the command's default. */
  | { kind: 'rollback'; stack: string; service: string; revision: number }
  | { kind: 'service update'; service: string; removedConstraints?: string[]; accept?: readonly string[] };

/** The tasks that the commands are meant to start: those that mount a volume, or those of some services, by name. */
export type TrialGoal = { volumeId: string } | { services: string[] };

export interface CommandTrial {
  /** The error of the first command that would be refused. */
  refusal?: string;
  /** The services of the goal of which no task would get a node. `reason` names no remedy. */
  waits: { service: string; reason: string }[];
  /** What the commands would ask before they give it up. */
  losses: string[];
}

/** Tries the commands in their order. The default goal is the services whose specifications they change. */
export type CommandTrier = (commands: readonly AdvisedCommand[], goal?: TrialGoal) => CommandTrial;
export type TrialRunner = (...request: Parameters<CommandTrier>) => PausableWork<CommandTrial>;

export interface TrialContext {
  /** Only a manager can try commands. Without this function, each counts as a success. */
  tryCommands?: CommandTrier | undefined;
}

const SUCCESS: CommandTrial = { waits: [], losses: [] };

export const runTrial = (context: TrialContext, ...request: Parameters<CommandTrier>): CommandTrial =>
  context.tryCommands?.(...request) ?? SUCCESS;

/** Returns why the commands must not be offered, as a clause. */
export const describeObstacle = ({ refusal, waits: [wait] }: CommandTrial): string | undefined =>
  refusal ?? (wait && `${wait.service} would still wait: ${wait.reason}`);

export const findObstacle = (context: TrialContext, ...request: Parameters<CommandTrier>): string | undefined =>
  describeObstacle(runTrial(context, ...request));

/** Errors and questions have the finding in their first sentence. The others advise, and no trial has checked them. */
export const getFirstSentence = (text: string): string => text.split(/\. (?=[A-Z"])/)[0] ?? '';

/** A round follows only if a trial has failed, so that the advice turns to another command. */
const ROUNDS_MAX = 20;

/**
 * Runs `advise` with the results of all the trials that it asks for. The rules of advice cannot pause, and a trial
 * reads all tasks. So a trial that has not run yet counts as a success, and runs afterwards. If that was wrong, `advise`
 * runs again.
 */
export function* withTrials<Result>(
  run: TrialRunner,
  advise: (tryCommands: CommandTrier) => PausableWork<Result>,
): PausableWork<Result> {
  const results = new Map<string, CommandTrial>();
  for (let round = 1; ; round++) {
    const untried = new Map<string, Parameters<CommandTrier>>();
    const advice = yield* advise((...request) => {
      const key = JSON.stringify(request);
      if (!results.has(key)) untried.set(key, request);
      return results.get(key) ?? SUCCESS;
    });
    if (round === ROUNDS_MAX) return advice;
    let wasRight = true;
    for (const [key, request] of untried) {
      const result = yield* run(...request);
      results.set(key, result);
      wasRight &&= describeObstacle(result) === undefined && result.losses.length === 0;
      yield;
    }
    if (wasRight) return advice;
  }
}

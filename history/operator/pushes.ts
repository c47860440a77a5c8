/** The operator pushes the present file to the branch that the main stack follows, and looks what becomes of it. */
import { must } from '../../lib/assert.js';
import { SECOND, sleep, type Millis } from '../../lib/clock.js';
import type { Dice } from '../../sim/dice.js';
import { getAppVersion } from '../backend.js';
import { getOutput, type CommandRecord } from '../history.js';
import { MAIN_STACK } from '../project/stack-file.js';
import { formatService } from './expectations.js';
import { COMMAND_TIMEOUT, type DeployOptions, type Operator } from './operator.js';

const FOLLOW = `stack follow ${MAIN_STACK}`;
const POLL: Millis = SECOND;
/** Long enough for the checker to miss the answer to a push during a pause. */
const PAUSE_OVERLOOKED: Millis = 80 * SECOND;

interface PushOptions extends Pick<DeployOptions, 'accepts' | 'expects'> {
  /** Otherwise the operator asks for a poll at once. */
  readonly waitsForPoll?: boolean;
}

export const isFollowing = ({ project, backend }: Operator): boolean =>
  project.followsBranch === true && backend.repository !== undefined;

/** Returns how the next change of the file is pushed, or undefined if it is deployed by hand. */
export const drawPush = (operator: Operator, dice: Dice): Pick<PushOptions, 'waitsForPoll'> | undefined =>
  isFollowing(operator) && dice.chance(800) ? { waitsForPoll: dice.chance(500) } : undefined;

/** A commit does not resolve an unchanged tag again. */
async function hasLatestImage({ project, backend }: Operator): Promise<boolean> {
  const service = project.services.find(({ updatesItself }) => updatesItself);
  if (!service) return true;
  const run = (await backend.listRuns()).findLast((each) => each.service === formatService(service));
  return run !== undefined && getAppVersion(run) === (service.version ?? 1) && run.env['DEFECT'] === service.defect;
}

/** Returns the last deploy of the commit, or undefined if none has begun in time. */
export async function push(operator: Operator, options: PushOptions = {}): Promise<CommandRecord | undefined> {
  const { accepts = false, waitsForPoll = false, expects } = options;
  const { clock, repository } = operator.backend;
  const files = await operator.prepareFiles(MAIN_STACK);
  const [requestedAt, commit] = [clock.now(), operator.commit(files)];
  const findDeploy = (): CommandRecord | undefined => operator.commands.findLast((each) => each.commit?.id === commit);

  let resumedAt = requestedAt;
  const state = await operator.run(FOLLOW);
  // The projects have host folders and options of volumes, which the role `deploy` may not use.
  if (state.outcome !== 'ok')
    await operator.run(`${FOLLOW} ${must(repository, 'a repository').url} --role admin --interval 10s`);
  else if (getOutput(state).includes('--resume')) {
    if (waitsForPoll) await sleep(clock, PAUSE_OVERLOOKED);
    resumedAt = clock.now();
    await operator.run(`${FOLLOW} --resume`);
  } else if (!waitsForPoll) await operator.run(`${FOLLOW} --now`);
  while (clock.now() < resumedAt + COMMAND_TIMEOUT && findDeploy()?.commit?.hasEnded !== true) {
    await sleep(clock, POLL);
    operator.noteCommitDeploys();
  }
  // The command ends a moment before the leader stores its result.
  await sleep(clock, POLL);
  // The earlier failure of the same release may have had a cause that is gone.
  const deploy = findDeploy();
  if (deploy && getOutput(deploy).includes('has the same release as revision')) await operator.run(`${FOLLOW} --now`);
  if (expects) await operator.run(FOLLOW, { expects, requestedAt });
  if (accepts && findDeploy()?.commit?.missingFlags.length) await operator.run(`${FOLLOW} --approve ${commit}`);
  const record = findDeploy();
  operator.isFileDeployed = record?.outcome === 'ok' && (await hasLatestImage(operator));
  return record;
}

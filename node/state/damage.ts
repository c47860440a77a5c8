/**
 * Adds advice to errors about damaged files in a node's state directory. The next command to run depends on whether
 * there are other managers.
 */
import { existsSync } from 'node:fs';
import { hasCode, getErrorMessage, SwarmError, swarmError } from '../../lib/errors.js';
import { asSwarmError } from '../../proto/rpc/to-status.js';
import { hasLostNodeFile, getRaftFolder } from './directory.js';

/**
 * Converts STATE_DAMAGED to NODE_DAMAGED: this host cannot continue as its node. The advice differs for a manager,
 * which has a raft folder, and for one that has lost only its settings file, node.json. Returns other errors unchanged.
 */
export function toNodeDamagedError(error: unknown, stateDir: string): unknown {
  if (!hasCode(error, 'STATE_DAMAGED')) return error;
  const rejoinAdvice = 'run "swarm leave --force" here, which removes its containers, and join again';
  const recoveryCommand = hasLostNodeFile(stateDir) ? 'swarm init --force-new-cluster' : 'swarm manager restore FILE';
  const advice = existsSync(getRaftFolder(stateDir))
    ? `Otherwise, if other managers answer, ${rejoinAdvice}. If this was the only manager, run "${recoveryCommand}" here.`
    : `Otherwise, ${rejoinAdvice}.`;
  return swarmError('NODE_DAMAGED', { why: getErrorMessage(error), advice }, { cause: error });
}

/**
 * Converts errors of a damaged or missing raft log to LOG_DAMAGED. Returns other errors unchanged. `others`: addresses
 * of the other managers.
 */
export function toLogDamagedError(error: unknown, nodeId: string, others: readonly string[]): unknown {
  if (!hasCode(error, 'RAFT_STORAGE_CORRUPT') && !hasCode(error, 'LOG_MISSING')) return error;
  const restoreAdvice = 'run "swarm manager restore FILE" here with the newest backup';
  const advice =
    others.length === 0
      ? `This is the only manager: ${restoreAdvice}.`
      : `If a majority of the managers answers, run "swarm node demote ${nodeId}" on one of them, and then "swarm node promote ${nodeId}". ` +
        `Otherwise, run "swarm init --force-new-cluster" on a manager with an undamaged log. If there is none, ${restoreAdvice}.`;
  return swarmError('LOG_DAMAGED', { why: getErrorMessage(error), advice }, { cause: error });
}

/**
 * Extends an error of `swarm manager restore` with the folder to which the damaged state was moved. `folder` is "" if
 * the state was not moved.
 */
export function toRestoreError(error: unknown, folder: string): unknown {
  if (folder === '') return error;
  const { code, message } = asSwarmError(error);
  const locationHint = `The damaged state that was on this host is in ${folder}, with its keys`;
  return new SwarmError(code, `${message}. ${locationHint}`, { cause: error });
}

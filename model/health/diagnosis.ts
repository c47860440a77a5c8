/**
 * Finds the likely cause of a group of related health problems, which decides what alerts and `swarm status` advise.
 * The causes are tried in this order: a lost node (one that is down or does not answer), another event outside the
 * service (such as a drained node), a change of the service's data, and last the most recent change of the service.
 * Only in that last case is a rollback offered. After an app upgrade, a restore is offered instead.
 */
import { formatSpan } from '../../lib/format.js';
import { formatShortList } from '../../lib/short-list.js';
import type { NodeRestoreOffer } from '../../proto/gen/swarm/v1/NodeRestoreOffer.js';
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import { describeObstacle } from '../advice/trials.js';
import { findUpgradeRestore } from './app-upgrades.js';
import type { TracedProblem } from './causes.js';
import { describePrecedingChange } from './preceding-change.js';
import { describeDataChange, describeFormerData, findDataChange } from './data-change.js';
import type { ExternalCause } from './external-cause.js';
import { adviseOnNodeLoss } from './nodes.js';
import { getLastChangeKey, isChangeKey } from './change-keys.js';
import type { HealthContext } from './problem.js';
import { describeExternalCause, findNodeRestoreOffer, listCauseRemedies, listNodeLossSteps } from './remedies.js';
import { appendRollbackIfSuspect, findRollbackSuggestion, tryRollback } from './rollback-advice.js';

export interface ProblemDiagnosis {
  title: string;
  /** Describes the change that preceded the problem. */
  before?: string | undefined;
  advice: string;
  /** The rollback to offer, if any. */
  wayBack: WayBack | null;
  nodeRestore?: NodeRestoreOffer | undefined;
}

/**
 * `problems`: all problems of the group, with `mainProblem` (the most informative one) first. A `TracedProblem` has the
 * alert `rule` that found it, the affected object (`subject`), and what it was traced to: `external` is a cause outside
 * the service, and `causeChain` is empty unless another problem has caused it. The rule 'deploy_faulty' means that a
 * deploy's tasks have started, but then crash or answer with errors.
 */
export function diagnoseProblems(
  mainProblem: TracedProblem,
  problems: readonly TracedProblem[],
  context: HealthContext,
): ProblemDiagnosis {
  if (mainProblem.rule.topic === 'lost') return diagnoseNodeLoss(mainProblem, problems, context);
  if (mainProblem.external) return diagnoseExternalCause(mainProblem, mainProblem.external, problems, context);
  const { title, advice, subject, since, mayBeCausedByChange } = mainProblem;
  const [restore] = problems.flatMap((problem) => findUpgradeRestore(problem.subject, context) ?? []);
  if (restore) {
    const before = describePrecedingChange(mainProblem, context);
    return { title, before, advice: `${advice}. ${restore.advice}`, wayBack: restore.wayBack };
  }
  if (mainProblem.isUnrelatedToChange) return { title, advice, wayBack: null };
  const dataChange = findDataChange(mainProblem, context);
  if (dataChange)
    return {
      title,
      before: `${since < dataChange.at ? 'At that time' : `${formatSpan(since - dataChange.at)} before`}, ${describeDataChange(dataChange)}`,
      advice: [advice, ...(mayBeCausedByChange ? describeFormerData(dataChange, context) : [])].join('. '),
      wayBack: null,
    };
  // Do not blame the last change if the leader has recently found an external cause for this version's problems. A
  // service in a crash loop stays in backoff for a while after that cause has ended.
  if (context.wasExplained?.(getLastChangeKey(subject, context))) return { title, advice, wayBack: null };
  const service = mayBeCausedByChange ? context.view.services.get(subject.id) : undefined;
  const before = describePrecedingChange(mainProblem, context);
  const isChangeSuspected = before !== undefined || problems.some(({ rule }) => rule.code === 'deploy_faulty');
  const rollback = isChangeSuspected ? findRollbackSuggestion(mainProblem, context) : null;
  return {
    title,
    before,
    advice: service ? appendRollbackIfSuspect(advice, service, since, context) : advice,
    wayBack: rollback && !describeObstacle(tryRollback(rollback, context)) ? rollback : null,
  };
}

function diagnoseNodeLoss(
  mainProblem: TracedProblem,
  problems: readonly TracedProblem[],
  context: HealthContext,
): ProblemDiagnosis {
  const losses = problems.filter(({ rule }) => rule.topic === 'lost');
  if (mainProblem.rule.code === 'nodes_silent')
    return { title: mainProblem.title, advice: mainProblem.advice, wayBack: null };
  const names = [...Map.groupBy(losses, ({ key }) => key).values()].flatMap(([first]) => first?.subject.name ?? []);
  const ids = losses.filter(({ rule }) => rule.code === 'node_down').map(({ subject }) => subject.id);
  const nodes = ids.flatMap((id) => context.view.nodes.get(id) ?? []);
  return {
    title: names.length > 1 ? `${names.length} nodes are lost: ${formatShortList(names.sort())}` : mainProblem.title,
    advice:
      mainProblem.rule.code === 'node_down'
        ? adviseOnNodeLoss(nodes, listNodeLossSteps(ids, context), context)
        : mainProblem.advice,
    wayBack: null,
    // A host that answers needs a restart of its daemon, which loses nothing.
    nodeRestore: offerNodeRestore(
      nodes.flatMap(({ id, status }) => (status.host_reachable ? [] : id)),
      context,
    ),
  };
}

function offerNodeRestore(nodeIds: readonly string[], context: HealthContext): NodeRestoreOffer | undefined {
  const plan = findNodeRestoreOffer(nodeIds, context);
  return (
    plan && {
      node_ids: [...new Set(plan.volumes.map(({ volume }) => volume.node_id))],
      stacks: plan.stacks.map(({ stack, set, lostVolumes: [volume] }) => ({
        ...{ stack, service: '', revision: 0, backup_set: set },
        backup_target: volume?.policy.backup?.target ?? '',
        cluster_id: context.view.cluster()?.id ?? '',
      })),
    }
  );
}

function diagnoseExternalCause(
  mainProblem: TracedProblem,
  cause: ExternalCause,
  problems: readonly TracedProblem[],
  context: HealthContext,
): ProblemDiagnosis {
  const sentences = problems.flatMap(({ external, subject, causeChain }) => {
    const service = context.view.services.get(subject.id);
    return external && service && causeChain.length === 0 ? listCauseRemedies(external, service, context) : [];
  });
  const advice = [...new Set(sentences)].join('. ') || mainProblem.advice;
  return {
    title: `${describeExternalCause(cause, context)}, and ${mainProblem.title}`,
    advice,
    wayBack: null,
    nodeRestore: cause.kind === 'gone' ? offerNodeRestore([cause.nodeId], context) : undefined,
  };
}

/**
 * Whether a service's problem has a known, lasting cause outside the service. `isChangeKey` is true if the cause is a
 * change of a service or stack. Certificate problems (the topic "https") do not count, nor does a container that was
 * killed once, nor the HTTP errors of a planned stop, which end with it.
 */
export const hasLastingExternalCause = ({ subject, rule, cause, external, plannedStop }: TracedProblem): boolean =>
  subject.kind === 'service' &&
  rule.topic !== 'https' &&
  !isChangeKey(cause) &&
  external?.kind !== 'killed' &&
  !plannedStop;

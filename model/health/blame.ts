/**
 * Decides what a group of related problems is attributed to, and so what users are advised. Evidence comes before
 * suspicion: the last change is mentioned, and its rollback offered, only if no lost node or other external cause
 * explains the problems, and the service's data has not changed since.
 */
import { formatSpan } from '../../lib/format.js';
import { groupBy } from '../../lib/group-by.js';
import { someOf } from '../../lib/some-of.js';
import type { WayBack } from '../../proto/gen/swarm/v1/WayBack.js';
import type { Traced } from './causes.js';
import { changeBefore } from './change-before.js';
import { describeDataChange, describeFormerData, findDataChange } from './data-change.js';
import type { ExternalCause } from './external-cause.js';
import { lossAdvice } from './nodes.js';
import { changeKeyOf, isChangeKey } from './occasions.js';
import type { Facts } from './problem.js';
import { causeText, remedyFor, stepsWithout } from './remedies.js';
import { orGoBack, wayBackFrom } from './way-back.js';

export interface Blame {
  title: string;
  /** Describes the change that preceded the problem. */
  before?: string | undefined;
  advice: string;
  /** The rollback to offer, if any. */
  wayBack: WayBack | null;
}

/** `problems`: all problems of the group, with `lead` (the most informative one) first. */
export function blameOf(lead: Traced, problems: readonly Traced[], facts: Facts): Blame {
  if (lead.rule.topic === 'lost') return ofLoss(lead, problems, facts);
  if (lead.external) return ofExternal(lead, lead.external, problems, facts);
  const { title, advice, subject, since, suspectsChange } = lead;
  if (lead.clearsChange) return { title, advice, wayBack: null };
  const change = findDataChange(lead, facts);
  if (change)
    return {
      title,
      before: `${formatSpan(since - change.at)} before, ${describeDataChange(change)}`,
      advice: [advice, ...(suspectsChange ? describeFormerData(change, facts) : [])].join('. '),
      wayBack: null,
    };
  // A service in a crash loop stays in backoff for a while after the external cause has ended.
  if (facts.wasExplained?.(changeKeyOf(subject, facts))) return { title, advice, wayBack: null };
  const service = suspectsChange ? facts.view.services.get(subject.id) : undefined;
  const before = changeBefore(lead, facts);
  const isSuspect = before !== undefined || problems.some(({ rule }) => rule.code === 'deploy_faulty');
  return {
    title,
    before,
    advice: service ? orGoBack(advice, service, since, facts) : advice,
    wayBack: isSuspect ? wayBackFrom(lead, facts) : null,
  };
}

function ofLoss(lead: Traced, problems: readonly Traced[], facts: Facts): Blame {
  const losses = problems.filter(({ rule }) => rule.topic === 'lost');
  if (lead.rule.code === 'nodes_silent') return { title: lead.title, advice: lead.advice, wayBack: null };
  const names = [...groupBy(losses, ({ key }) => key).values()].flatMap(([first]) => first?.subject.name ?? []);
  const ids = losses.filter(({ rule }) => rule.code === 'node_down').map(({ subject }) => subject.id);
  const nodes = ids.flatMap((id) => facts.view.nodes.get(id) ?? []);
  return {
    title: names.length > 1 ? `${names.length} nodes are lost: ${someOf(names.sort())}` : lead.title,
    advice: lead.rule.code === 'node_down' ? lossAdvice(nodes, stepsWithout(ids, facts), facts) : lead.advice,
    wayBack: null,
  };
}

function ofExternal(lead: Traced, cause: ExternalCause, problems: readonly Traced[], facts: Facts): Blame {
  const sentences = problems.flatMap(({ external, subject, behind }) => {
    const service = facts.view.services.get(subject.id);
    return external && service && behind.length === 0 ? remedyFor(external, service, facts) : [];
  });
  const advice = [...new Set(sentences)].join('. ') || lead.advice;
  return { title: `${causeText(cause, facts)}, and ${lead.title}`, advice, wayBack: null };
}

/** Whether a service's problem has a known, lasting cause outside the service. */
export const isExplained = ({ subject, rule, cause, external }: Traced): boolean =>
  subject.kind === 'service' && rule.topic !== 'https' && !isChangeKey(cause) && external?.kind !== 'killed';

/**
 * Decides what a trouble is blamed on, and so what users are advised. Evidence comes before suspicion: the last change
 * is named, and its rollback offered, only if no lost node and no other external cause explains the trouble, and
 * nothing has happened to the service's data since.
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
  /** What was changed before. */
  before?: string | undefined;
  advice: string;
  wayBack: WayBack | null;
}

/** `problems`: all of the trouble, with `lead` first. */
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
  // A service in a crash loop goes on to back off for a while after the cause has ended.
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

/** Whether the problem of a service has a known cause that is outside it, and lasts. */
export const isExplained = ({ subject, rule, cause, external }: Traced): boolean =>
  subject.kind === 'service' && rule.topic !== 'https' && !isChangeKey(cause) && external?.kind !== 'killed';

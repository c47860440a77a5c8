/**
 * Builds the health report for `swarm status`. It has the same problems as alerts, but shows them without the alerts'
 * delay. In the report, each "trouble" is a group of problems with one cause. `trials` compares the canaries of
 * services (tasks that try a new version) with their stable tasks. `is_own_copy` says that this manager has no quorum,
 * so the report shows only its local state.
 */
import { formatRfc3339 } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { mapInSteps, type PausableWork } from '../../lib/slices.js';
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Trouble as TroubleMessage } from '../../proto/gen/swarm/v1/Trouble.js';
import type { AlertChannel, Silence } from '../../proto/types.js';
import { STACK_LABEL } from '../labels.js';
import { isJob } from '../service/mode.js';
import { listDataAtRisk } from './data-at-risk.js';
import { traceProblems } from './causes.js';
import { groupProblemsByCause, type ProblemGroup } from './groups.js';
import { buildStandaloneProblem } from './standalone-problem.js';
import { listActiveSilences, isSilenced, areAlertsDisabled } from './muting.js';
import { listNotes } from './notes.js';
import type { HealthContext, HealthSubject } from './problem.js';
import { listRisks } from './risks.js';
import { runHealthRules, type HealthScan } from './rules.js';
import { findSummaryStart, findProblemsEnd, buildSubjectLabels, summarizeProblems } from './summary.js';
import { summarizeTraffic, summarizeCanaryTrial } from './traffic.js';
import { describeWorkInProgress } from './in-progress.js';

/** `quorumLossReason` is set if this manager has no quorum. It says why, and what to do about it. */
export function* buildHealthReport(
  context: HealthContext,
  quorumLossReason?: string,
): PausableWork<Omit<Health, 'leader_id'>> {
  const { view, now } = context;
  const scan = yield* runHealthRules(context);
  const silences = listActiveSilences(context);
  const groups = groupProblemsByCause(yield* traceProblems(scan, context), context);
  const entries = yield* mapInSteps(groups, (group) => toReportEntry(group, silences, context));
  const troubles = entries.filter((group) => group !== undefined);
  const services = [...scan.services.values()].map(({ service }) => service);
  const specs = services.map(({ spec }) => spec);
  const traffic = yield* mapInSteps(services, (service) => summarizeTraffic(service, context));
  const dataAtRisk = listDataAtRisk(context);
  const rank = ({ is_muted, severity }: TroubleMessage): number =>
    (is_muted ? 2 : 0) + (severity === 'critical' ? 0 : 1);
  return {
    time: formatRfc3339(now),
    troubles: [
      ...(quorumLossReason === undefined
        ? []
        : [buildStandaloneProblem('no_leader', 'this manager has no majority', quorumLossReason)]),
      ...troubles.sort((a, b) => rank(a) - rank(b) || b.since.localeCompare(a.since)),
      ...[...view.alertChannels.values()].flatMap((channel) => toChannelEntry(channel) ?? []),
    ],
    counts: countObjects(scan, context),
    under_way: describeWorkInProgress(scan, context),
    traffic: traffic.filter((entry) => entry !== undefined),
    trials: services.flatMap((service) => summarizeCanaryTrial(service, context) ?? []),
    data_at_risk: dataAtRisk,
    risks: quorumLossReason === undefined ? listRisks(context, specs, dataAtRisk) : [],
    silences,
    is_own_copy: quorumLossReason !== undefined,
    notes: quorumLossReason === undefined ? listNotes(context) : [],
  };
}

/**
 * Returns the entry for one group of problems. `before` describes the change that preceded the main problem, and
 * `way_back` is the rollback to offer. `until` is set only if all problems of the group have ended, and
 * `summary.titled` are the problems that the title is about.
 */
function toReportEntry(
  { incident, problems }: ProblemGroup,
  silences: readonly Silence[],
  context: HealthContext,
): TroubleMessage | undefined {
  const summary = summarizeProblems(problems, context);
  if (!summary) return undefined;
  const { primary: mainProblem, others, title, severity, before = '', advice, wayBack } = summary;
  const until = findProblemsEnd(problems) && findProblemsEnd(summary.titled);
  return {
    title,
    severity,
    since: formatRfc3339(findSummaryStart(summary, incident)),
    until: until === undefined ? '' : formatRfc3339(until),
    problems: [mainProblem, ...others].map(({ rule, subject, text, detail = '' }) => ({
      rule: rule.code,
      labels: { ...buildSubjectLabels(subject, context), ...findOwningStack(subject, context) },
      text,
      detail: text.includes(detail) ? '' : detail,
    })),
    before,
    advice,
    incident_id: incident?.id ?? '',
    is_muted: problems.every(
      (problem) => isSilenced(problem, silences, context) || areAlertsDisabled(problem, context),
    ),
    way_back: wayBack,
    node_restore: summary.nodeRestore ?? null,
  };
}

/**
 * Returns the stack label for a volume or a network. Incidents (the stored records of alerts) lack this label, so that
 * silencing a stack does not hide the loss of its data.
 */
function findOwningStack({ kind, id }: HealthSubject, { view }: HealthContext): { stack?: string } {
  const users = kind === 'volume' ? (view.volumes.get(id)?.services ?? []) : [];
  const owners = kind === 'network' ? [view.networks.get(id)] : users.map((name) => view.services.byName(name));
  const [stack] = owners.flatMap((owner) => owner?.spec.labels[STACK_LABEL] ?? []);
  return stack === undefined ? {} : { stack };
}

function toChannelEntry({ spec: { name }, status }: AlertChannel): TroubleMessage | undefined {
  if (status.failure === '') return undefined;
  const advice = `Check its receiver, and use "swarm alert test ${shellQuote(name)}" to try again`;
  const trouble = buildStandaloneProblem(
    'channel_failing',
    `alerts do not reach channel ${name}`,
    advice,
    status.failure,
  );
  return { ...trouble, severity: 'warning', since: status.failing_since };
}

function countObjects(scan: HealthScan, { view }: HealthContext): Health['counts'] {
  const nodes = [...view.nodes.values()];
  const managers = nodes.flatMap(({ manager_status }) => manager_status ?? []);
  const services = [...scan.services.values()].filter(({ service }) => !isJob(service.spec));
  return {
    nodes: nodes.length,
    nodes_up: nodes.filter(({ status }) => status.state === 'ready').length,
    managers: managers.length,
    managers_up: managers.filter(({ reachability }) => reachability !== 'unreachable').length,
    services: services.length,
    tasks: services.reduce((sum, { wanted }) => sum + wanted, 0),
    tasks_up: services.reduce((sum, { up, wanted }) => sum + Math.min(up, wanted), 0),
    jobs: scan.services.size - services.length,
  };
}

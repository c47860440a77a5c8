/**
 * Builds the report for `swarm status`. It has the same problems as alerts, but shows them without a delay. Each entry
 * of `troubles` is a group of problems with one cause.
 */
import { rfc3339 } from '../../lib/clock.js';
import { shellQuote } from '../../lib/shell-quote.js';
import { mapInSteps, type Steps } from '../../lib/slices.js';
import type { Health } from '../../proto/gen/swarm/v1/Health.js';
import type { Trouble as Reported } from '../../proto/gen/swarm/v1/Trouble.js';
import type { AlertChannel, Silence } from '../../proto/types.js';
import { MONITORING_LEVEL } from '../features/table.js';
import { STACK_LABEL } from '../labels.js';
import { describeNameConflicts } from '../network/ambiguous-names.js';
import { isJob } from '../service/mode.js';
import { dataOfStacks, noBackupNotes } from '../stack/backup-coverage.js';
import { anonymousVolumeNotes } from './anonymous-volumes.js';
import { degradationNotes } from './host-faults.js';
import { lostRevisionNotes } from './images.js';
import { trace, troublesOf, type Trouble } from './causes.js';
import { encryptionNotes } from './encryption.js';
import { loneTrouble } from './lone-trouble.js';
import { activeSilences, isSilenced, isTurnedOff } from './muting.js';
import { recentOutage } from './outage.js';
import type { Facts, Subject } from './problem.js';
import { describeRestrictedProxies } from './proxies.js';
import { survey, type Survey } from './rules.js';
import { beginningOf, endOf, labelsOf, storyOf } from './story.js';
import { trafficOf, trialOf } from './traffic.js';
import { underWay } from './under-way.js';

/** `outage`: why this manager has no quorum, and what to do about it. */
export function* healthOf(facts: Facts, outage?: string): Steps<Omit<Health, 'leader_id'>> {
  const { view, now } = facts;
  const found = yield* survey(facts);
  const silences = activeSilences(facts);
  const all = troublesOf(yield* trace(found, facts), facts);
  const told = yield* mapInSteps(all, (trouble) => reported(trouble, silences, facts));
  const troubles = told.filter((trouble) => trouble !== undefined);
  const services = [...found.services.values()].map(({ service }) => service);
  const specs = services.map(({ spec }) => spec);
  const traffic = yield* mapInSteps(services, (service) => trafficOf(service, facts));
  const rank = ({ is_muted, severity }: Reported): number => (is_muted ? 2 : 0) + (severity === 'critical' ? 0 : 1);
  return {
    time: rfc3339(now),
    troubles: [
      ...(outage === undefined ? [] : [loneTrouble('no_leader', 'this manager has no majority', outage)]),
      ...troubles.sort((a, b) => rank(a) - rank(b) || b.since.localeCompare(a.since)),
      ...[...view.alertChannels.values()].flatMap((channel) => ofChannel(channel) ?? []),
    ],
    counts: countsOf(found, facts),
    under_way: underWay(found, facts),
    traffic: traffic.filter((one) => one !== undefined),
    trials: services.flatMap((service) => trialOf(service, facts) ?? []),
    silences,
    is_own_copy: outage !== undefined,
    notes:
      outage === undefined
        ? [
            ...recentOutage(facts),
            ...anonymousVolumeNotes(facts),
            ...noBackupNotes(dataOfStacks(specs, view.volumes.values())),
            ...describeNameConflicts(specs, (id) => view.networks.get(id)?.spec.name ?? id),
            ...lostRevisionNotes(facts),
            ...encryptionNotes(view.cluster(), [...view.nodes.values()]),
            ...degradationNotes([...view.nodes.values()]),
            ...describeRestrictedProxies([...view.nodes.values()]),
            ...notesOf(facts),
          ]
        : [],
  };
}

function reported({ incident, problems }: Trouble, silences: readonly Silence[], facts: Facts): Reported | undefined {
  const story = storyOf(problems, facts);
  if (!story) return undefined;
  const { lead, others, title, severity, before = '', advice, wayBack } = story;
  const until = endOf(problems) && endOf(story.titled);
  return {
    title,
    severity,
    since: rfc3339(beginningOf(story, incident)),
    until: until === undefined ? '' : rfc3339(until),
    problems: [lead, ...others].map(({ rule, subject, text, detail = '' }) => ({
      rule: rule.code,
      labels: { ...labelsOf(subject, facts), ...stackBehind(subject, facts) },
      text,
      detail: text.includes(detail) ? '' : detail,
    })),
    before,
    advice,
    incident_id: incident?.id ?? '',
    is_muted: problems.every((problem) => isSilenced(problem, silences, facts) || isTurnedOff(problem, facts)),
    way_back: wayBack,
  };
}

/**
 * Returns the stack label for a volume or a network. Incidents lack this label, so that silencing a stack does not hide
 * the loss of its data.
 */
function stackBehind({ kind, id }: Subject, { view }: Facts): { stack?: string } {
  const users = kind === 'volume' ? (view.volumes.get(id)?.services ?? []) : [];
  const owners = kind === 'network' ? [view.networks.get(id)] : users.map((name) => view.services.byName(name));
  const [stack] = owners.flatMap((owner) => owner?.spec.labels[STACK_LABEL] ?? []);
  return stack === undefined ? {} : { stack };
}

function ofChannel({ spec: { name }, status }: AlertChannel): Reported | undefined {
  if (status.failure === '') return undefined;
  const advice = `Check its receiver, and use "swarm alert test ${shellQuote(name)}" to try again`;
  const trouble = loneTrouble('channel_failing', `alerts do not reach channel ${name}`, advice, status.failure);
  return { ...trouble, severity: 'warning', since: status.failing_since };
}

function countsOf(found: Survey, { view }: Facts): Health['counts'] {
  const nodes = [...view.nodes.values()];
  const managers = nodes.flatMap(({ manager_status }) => manager_status ?? []);
  const services = [...found.services.values()].filter(({ service }) => !isJob(service.spec));
  return {
    nodes: nodes.length,
    nodes_up: nodes.filter(({ status }) => status.state === 'ready').length,
    managers: managers.length,
    managers_up: managers.filter(({ reachability }) => reachability !== 'unreachable').length,
    services: services.length,
    tasks: services.reduce((sum, { wanted }) => sum + wanted, 0),
    tasks_up: services.reduce((sum, { up, wanted }) => sum + Math.min(up, wanted), 0),
    jobs: found.services.size - services.length,
  };
}

function notesOf({ view }: Facts): string[] {
  if ((view.cluster()?.feature_level ?? 0) < MONITORING_LEVEL)
    return ['There are no alerts, and no changes are named, until all managers are upgraded and up'];
  return view.alertChannels.size === 0 ? ['Nobody gets alerts. Add a channel with "swarm alert add URL"'] : [];
}

/** Applies `rebind` to the ways in which services change: a plan, a write, and an automatic rollback. Pure. */
import { parseTime } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { changesMounts, type ProposedServices } from '../../../model/dataset/comparison.js';
import {
  getConsentCode,
  giveUpLackedData,
  rebind,
  type ChangeActor,
  type Rebinding,
} from '../../../model/dataset/rebind.js';
import { differInCommonData } from '../../../model/dataset/split.js';
import { explainLeftData } from '../../../model/dataset/text.js';
import { listOwnUses, type DataUse } from '../../../model/dataset/use.js';
import {
  createObjectConsent,
  formatConsentFlags,
  isAccepted,
  isAnswered,
  type ConsentOptions,
} from '../../../model/questions/consent.js';
import { checkAnswered, type Question } from '../../../model/questions/question.js';
import type { TaskError } from '../../../model/reasons.js';
import { isSameTaskTemplate } from '../../../model/revision/version.js';
import { keepsStableVersion } from '../../../model/service/canary.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import { toDataWarning } from '../../../model/warnings/data-directories.js';
import { createWarning } from '../../../model/warnings/warning.js';
import type { DataProblem } from '../../../proto/gen/swarm/v1/DataProblem.js';
import type { Service, ServiceSpec, Task } from '../../../proto/types.js';
import type { StoreMoment, StoreView } from '../../store/types.js';
import { askAboutAwaitedData, describeAwaitedData, findAwaitedData } from './admit.js';
import { findLeftAnonymousFolders } from './anonymous-folders.js';
import { describeOlderDatabase, findOlderDatabases } from './older-databases.js';
import { askAboutLeftData, createDataQuestion } from './questions.js';

export interface DataRisks {
  questions: Question[];
  warnings: DataProblem[];
}

/**
 * An epoch is a time, so that it also orders the services of a new swarm after those that the nodes remember. After a
 * restore of the managers, nodes that have not been asked yet may have later records, which only a consent overrides.
 * The time is then one from before the backup.
 */
function proposeEpoch({ view, now }: StoreMoment, hasConsent: boolean): number {
  const cluster = view.cluster();
  if (!cluster?.unsurveyed_nodes.length || hasConsent) return Math.floor(now);
  const times = Array.from(view.services.values(), ({ created_at }) => parseTime(created_at));
  return times.filter((time) => time < parseTime(cluster.recovered_at)).reduce((a, b) => Math.max(a, b), 0);
}

export const rebindServices = (
  moment: StoreMoment,
  proposed: ProposedServices,
  actor: ChangeActor = 'user',
): Rebinding => rebind(moment.view, proposed, actor, proposeEpoch(moment, false));

/** Returns what a change asks of a user, and what it only tells them. */
export function findDataRisks(moment: StoreMoment, proposed: ProposedServices, actor: ChangeActor = 'user'): DataRisks {
  const risks = listRisks(moment, rebindServices(moment, proposed, actor));
  const { view } = moment;
  for (const spec of proposed.specs) {
    risks.questions.push(...askAboutAnonymousFolders(moment, spec));
    const stored = view.services.byName(spec.name);
    if (!stored) continue;
    risks.questions.push(...askAboutDatabases(view, stored, spec, actor, proposed.specs));
    for (const text of changesMounts(stored.spec, spec) ? [] : describeAwaitedData(view, stored))
      risks.warnings.push(toDataWarning(createWarning('older_data_awaits_consent', text)));
  }
  return risks;
}

function listRisks(moment: StoreMoment, { findings }: Pick<Rebinding, 'findings'>): DataRisks {
  const risks: DataRisks = { questions: [], warnings: [] };
  for (const finding of findings) {
    const [code, text] = [getConsentCode(moment.view, finding), explainLeftData(moment, finding)];
    if (code) risks.questions.push(askAboutLeftData(moment.view, code, finding, text));
    else if (finding.kind === 'older_files') risks.warnings.push(toDataWarning(createWarning('older_files', text)));
    else risks.warnings.push(toDataWarning(createWarning('data_may_be_left', text)));
  }
  return risks;
}

const askAboutAnonymousFolders = (moment: StoreMoment, spec: ServiceSpec): Question[] =>
  listRisks(moment, { findings: findLeftAnonymousFolders(moment.view, spec) }).questions;

/** A release that was never ready must still roll back. */
const askAboutDatabases = (
  view: StoreView,
  stored: Service,
  spec: ServiceSpec,
  actor: ChangeActor,
  others?: readonly ServiceSpec[],
): Question[] =>
  findOlderDatabases(view, stored, spec, others)
    .filter(({ hasServed }) => hasServed || actor === 'user')
    .map((database) =>
      createDataQuestion(view, 'OLDER_DATA', spec, describeOlderDatabase(database), [database.newer, database.older]),
    );

/**
 * Whether a user accepts that the service starts on older data: by the answer to a question in `asked` if its
 * directories change, and otherwise by that for the data which its tasks await.
 */
export function acceptsOlderData(
  view: StoreView,
  spec: ServiceSpec,
  asked: readonly Question[],
  consent: ConsentOptions,
): boolean {
  if (!consent.accept?.length) return false;
  if (isAccepted(createObjectConsent('OLDER_DATA', spec.name), consent)) return true;
  const stored = view.services.byName(spec.name);
  return (stored && !changesMounts(stored.spec, spec) ? askAboutAwaitedData(view, stored) : asked)
    .filter(({ code, objects }) => code === 'OLDER_DATA' && objects.includes(spec.name))
    .some((question) => isAnswered(question, consent));
}

/** For a write that is only tried, or whose loss of data a user has accepted in another way. */
export const ANY_DATA_CONSENT = { accept: ['OLDER_DATA', 'EMPTY_DATA'] } as const satisfies ConsentOptions;

export interface DataOrigin extends ConsentOptions {
  /** The leader rolls back without a user's request. */
  isAutomatic?: boolean | undefined;
  /** The whole change of which this is a step. It was checked when it began. */
  revisionChange?: ProposedServices | undefined;
}

/** Returns `next` with its new binding, if its directories change or it gets consent. Throws open questions. */
export function withDataBinding(
  moment: StoreMoment,
  stored: Service | undefined,
  next: Service,
  { accept, isAutomatic = false, revisionChange }: DataOrigin,
): Service {
  const { view } = moment;
  const { spec } = next;
  const actor = isAutomatic ? 'rollback' : 'user';
  const proposed = {
    remove_services: [],
    ...revisionChange,
    specs: [spec, ...(revisionChange?.specs ?? []).filter(({ name }) => name !== spec.name)],
  };
  const bind = (hasConsent: boolean): Rebinding | undefined =>
    changesMounts(stored?.spec, spec)
      ? rebind(view, proposed, actor, proposeEpoch(moment, hasConsent), spec.name)
      : undefined;
  const rebinding = bind(false);
  // Between the steps of a revision, a database may still have the directory that it is to leave.
  const asked = [
    ...(rebinding ? listRisks(moment, rebinding).questions : []),
    ...(stored && !revisionChange ? askAboutDatabases(view, stored, spec, actor) : []),
    ...(revisionChange ? [] : askAboutAnonymousFolders(moment, spec)),
  ].filter(({ code }) => code === 'OLDER_DATA' || !revisionChange);
  checkAnswered(asked, { accept });

  const givesUp = acceptsOlderData(view, spec, asked, { accept });
  if (stored && givesUp && (rebinding || findAwaitedData(view, stored).length > 0))
    return { ...next, ...giveUpLackedData(view, stored, proposeEpoch(moment, true)) };
  const binding = (givesUp ? bind(true) : rebinding)?.bindings.get(spec.name);
  return binding ? { ...next, ...binding } : next;
}

/** Whether the leader may give the service this version by itself, where no user can accept a loss of data. */
export const mayRollBackTo = (view: StoreView, spec: ServiceSpec): boolean =>
  findDataRisks({ view, now: 0 }, { specs: [spec], remove_services: [] }, 'rollback').questions.length === 0;

/** Whether the node of a task that has ended has yet to report what it wrote, which may allow a rollback. */
export function awaitsWriteReport(view: StoreView, { spec }: Service): boolean {
  const isUnreported = ({ node_id, ready_epoch, served_epoch }: DataUse): boolean =>
    ready_epoch > served_epoch && view.nodes.get(node_id)?.status.state === 'ready';
  return listOwnUses(view, spec.name).some(isUnreported);
}

/** A slot may also continue with an earlier version as long as other tasks still use that version's data. */
export function mayContinueWith(view: StoreView, stored: Service, spec: ServiceSpec): boolean {
  const runsVersion = (task: Task): boolean =>
    task.status.state === 'running' && isDesiredToRun(task) && isSameTaskTemplate(task.spec, spec.task_template);
  if (mayRollBackTo(view, spec)) return true;
  return !splitsData(stored, spec) && [...view.tasks.byService(stored.id)].some(runsVersion);
}

/** Canaries are there to run beside the earlier version. */
const splitsData = (stored: Service, earlier: ServiceSpec): boolean =>
  !keepsStableVersion(stored) && differInCommonData(earlier, stored.spec);

/**
 * Returns why a task of an earlier version must stop before its turn in the update: its service has begun to serve from
 * another directory. Requests would otherwise get either data, for as long as the update is slow or paused.
 */
export function findSupersededDataError(view: StoreView, stored: Service, task: Task): TaskError | undefined {
  const hasMounts = [task.spec, stored.spec.task_template].some(
    ({ container_spec }) => container_spec.mounts.length > 0,
  );
  if (!hasMounts || task.spec_version.index === stored.spec_version.index) return undefined;
  const earlier = { ...stored.spec, task_template: task.spec };
  if (!splitsData(stored, earlier) || mayRollBackTo(view, earlier)) return undefined;
  return { err: 'its service now has its data in another volume or folder', reason_code: 'volume_replaced' };
}

/** Throws ROLLBACK_NEEDS_CONSENT. */
export function checkStackRollback(
  moment: StoreMoment,
  proposed: ProposedServices,
  target: { stack: string; revision: number },
): void {
  const { questions } = findDataRisks(moment, proposed, 'rollback');
  if (questions.length === 0) return;
  throw swarmError('ROLLBACK_NEEDS_CONSENT', {
    ...target,
    changes: questions.map(({ text }) => text).join('. '),
    // A user who rolls back is asked about more than the leader is.
    command: ['swarm stack rollback', formatConsentFlags(findDataRisks(moment, proposed).questions)].join(' ').trim(),
  });
}

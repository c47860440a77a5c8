/** Reads the cluster's current state, and computes the plan that deploys a stack. Changes nothing. */
import { groupBy } from '../../lib/group-by.js';
import { collect } from '../../lib/listing.js';
import { assess } from '../../model/convergence/converge.js';
import { emptyObserved } from '../../model/convergence/observed.js';
import { isImageOf } from '../../model/image/reference.js';
import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import { isMigrationService } from '../../model/service/migration.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import type { Config, Service, Task } from '../../proto/types.js';
import { STACK_IMAGE_LABEL, STACK_LABEL } from '../convert/convert.js';
import { secretsToMatch } from '../plan/objects.js';
import type { Plan } from '../plan/operations.js';
import { plan } from '../plan/plan.js';
import { preDeployOf } from '../plan/pre-deploy.js';
import type { ResolvedImages } from '../plan/services.js';
import type { LocalFileset } from '../project-files/reader.js';
import type { ProjectFiles } from '../project-files/resolve.js';
import type { StackSpecs } from '../stack-specs.js';
import type { LocalValue } from '../variables/local-values.js';
import { checkDatabasesRecognized, otherClusterWarnings, withFeasibleBackups } from './backups.js';
import type { Context, Report } from './context.js';
import { withSwarmDefaults } from './defaults.js';
import { withFileChanges } from './filesets.js';
import { readHistory, readRevisionNeeds, type History } from './history.js';
import { checkLocalValues } from './local-values.js';
import { checkNothingBlanked, withPresentValues } from './variables.js';

/**
 * Returns the credentials for an image's registry, encoded as in a service's `pull_options`, or "" if there are none.
 */
export type Credentials = (image: string) => Promise<string>;

export interface DeployRequest {
  stack: string;
  wanted: StackSpecs;
  /** Also remove the stack's services, secrets and configs that `wanted` does not have. */
  prune: boolean;
  /** For which services the registry is asked for a digest. */
  resolveImage: 'always' | 'changed' | 'never';
  /** The plan is only shown. A new image on Docker Hub is then assumed to have the platforms of the current image. */
  isDryRun?: boolean;
  credentials: Credentials;
  /** The project files that the services of `wanted` mount. */
  files?: Omit<ProjectFiles, 'convert'>;
  /** Variables to store together with the revision (`--set-env`). `wanted` already reflects their values. */
  settings?: VariableSetting[];
  /** The values that this machine's shell and env files have for stored variables. */
  localValues?: readonly LocalValue[] | undefined;
  /** What the deploy was made from. It is stored in the revision. */
  sources?: DeploySources;
  /** The caller's own warnings, which the plan shows first. */
  warnings?: readonly string[];
}

/** A plan, with everything else that is needed to execute it. */
export interface Planned {
  plan: Plan;
  /** All services of the cluster, in their current state. */
  services: Service[];
  /** The stack's revisions, read before the services. */
  history: History;
  /** Plans are printed, so credentials are not part of them. They are added when a service is sent. */
  credentials: Credentials;
  /** The project files and folders that this machine can upload. */
  filesets?: readonly LocalFileset[];
  /** Undefined: the plan was not made from files. */
  sources?: DeploySources | undefined;
  /** The variables to store, with their values. Plans are printed, so `plan` has only their names. */
  settings?: VariableSetting[];
}

export async function makePlan(context: Context, request: DeployRequest, report: Report): Promise<Planned> {
  const { stack, prune, credentials, settings = [] } = request;
  const ofMachine = await checkLocalValues(context, stack, request.localValues ?? [], settings);
  const feasible = await withFeasibleBackups(context, request.wanted);
  const completed = await withSwarmDefaults(context, feasible, request.files?.filesets);
  const history = await readHistory(context, stack);
  const { wanted, warnings: ofValues } = await withPresentValues(context, stack, completed, settings);
  const { services, networks, secrets, configs: listedConfigs } = await readObjects(context);
  checkDatabasesRecognized(stack, wanted, services);
  const configs = await withData(context, listedConfigs, request);
  const hasPayloads = secrets.length + configs.length > 0;
  const [sameSecrets, tasks, ofRevisions, images, failedJobs, ofBackups] = await Promise.all([
    matchSecrets(context, secretsToMatch(wanted, stack, secrets)),
    hasPayloads ? liveTasks(context, stack, services) : [],
    hasPayloads && history.unavailable === undefined ? payloadsOfRevisions(context) : undefined,
    resolveImages(context, request, services, report),
    failedMigrations(context, stack, services),
    otherClusterWarnings(context, request, services),
  ]);
  const input = {
    stack,
    wanted,
    services,
    networks,
    secrets,
    configs,
    sameSecrets,
    tasks,
    ofRevisions,
    images,
    failedJobs,
    prune,
  };
  const { converted = [] } = request.files ?? {};
  const operations = plan(input);
  const ofGaps = await checkNothingBlanked(context, operations, wanted, history);
  const warnings = [...(request.warnings ?? []), ...ofMachine, ...ofBackups, ...ofValues, ...ofGaps];
  const planned = {
    ...operations,
    ...(warnings.length > 0 && { warnings }),
    ...(settings.length > 0 && { setVariables: settings.map(({ name }) => name) }),
    ...(converted.length > 0 && { converted }),
  };
  return {
    plan: await withFileChanges(context, planned, request.files),
    services,
    history,
    credentials,
    filesets: request.files?.filesets ?? [],
    sources: request.sources,
    settings,
  };
}

/** Lists all services, networks, secrets and configs of the cluster. Configs come without their data. */
export async function readObjects({ cluster, call }: Context) {
  const all = { filters: {} };
  const [listed, networks, secrets, configs] = await Promise.all([
    cluster.listServices(all, call).then(({ services }) => collect(services)),
    cluster.listNetworks(all, call).then(({ networks }) => collect(networks)),
    cluster.listSecrets(all, call).then(({ secrets }) => collect(secrets)),
    cluster.listConfigs(all, call).then(({ configs }) => collect(configs)),
  ]);
  return { services: listed.map(({ service }) => service), networks, secrets, configs };
}

/** Adds the data of the configs that the plan compares. Lists do not contain it. */
function withData({ cluster, call }: Context, listed: Config[], { stack, wanted }: DeployRequest): Promise<Config[]> {
  const names = new Set(wanted.configs.map(({ name }) => name));
  return Promise.all(
    listed.map(async (config) => {
      const isCompared = names.has(config.spec.name) || config.spec.labels[STACK_LABEL] === stack;
      return isCompared ? cluster.getConfig({ ref: config.id }, call) : config;
    }),
  );
}

const payloadsOfRevisions = async (context: Context): Promise<string[]> =>
  (await readRevisionNeeds(context)).payloads.map(({ id }) => id);

async function matchSecrets(
  { cluster, call }: Context,
  pairs: readonly { id: string; data: Buffer }[],
): Promise<ReadonlySet<string>> {
  const answers = await Promise.all(
    pairs.map(async ({ id, data }) => ((await cluster.matchSecret({ ref: id, data }, call)).same ? [id] : [])),
  );
  return new Set(answers.flat());
}

/**
 * Returns the running and ready tasks of the stack's services, whose secrets and configs must stay. Other tasks use the
 * stack's secrets and configs only if their specifications are much older.
 */
async function liveTasks({ cluster, call }: Context, stack: string, services: readonly Service[]): Promise<Task[]> {
  const ids = services.filter(({ spec }) => spec.labels[STACK_LABEL] === stack).map(({ id }) => id);
  if (ids.length === 0) return [];
  const filters = { service: { values: ids }, 'desired-state': { values: ['running', 'ready'] } };
  return collect((await cluster.listTasks({ filters }, call)).tasks);
}

async function failedMigrations(
  { cluster, call }: Context,
  stack: string,
  services: readonly Service[],
): Promise<Set<string>> {
  const own = services.filter(({ spec }) => spec.labels[STACK_LABEL] === stack);
  const specs = own.map(({ spec }) => spec);
  const jobs = own.filter(({ spec }) => preDeployOf(spec) !== undefined || isMigrationService(specs, spec));
  if (jobs.length === 0) return new Set();
  const seen = {
    ...emptyObserved(),
    synced: true,
    services: new Map(jobs.map((job) => [job.id, { ...job, stopped: false }])),
  };
  const { tasks } = await cluster.listTasks({ filters: { service: { values: jobs.map(({ id }) => id) } } }, call);
  for (const [id, its] of groupBy(await collect(tasks), ({ service_id }) => service_id))
    seen.tasks.set(id, new Map(its.map((task) => [task.id, task])));
  return new Set(jobs.filter(({ id }) => assess(seen, id).phase === 'failed').map(({ spec }) => spec.name));
}

/**
 * Resolves each image to a digest, with one query per image. If a registry cannot resolve an image, reports that and
 * leaves the image as it is.
 */
async function resolveImages(
  { cluster, call }: Context,
  { wanted, resolveImage: when, credentials, isDryRun = false }: DeployRequest,
  services: readonly Service[],
  report: Report,
): Promise<ResolvedImages> {
  if (when === 'never') return new Map();
  const current = new Map(services.map(({ spec }) => [spec.name, spec]));
  const isSame = ({ name = '', labels }: ServiceSpecInput): boolean =>
    current.get(name)?.labels[STACK_IMAGE_LABEL] === labels?.[STACK_IMAGE_LABEL];
  const isPulled = ({ task_template }: ServiceSpecInput): boolean => !task_template?.container_spec?.never_pull;
  const pinned = wanted.services.filter((service) => isPulled(service) && (when === 'always' || !isSame(service)));
  const imageOf = ({ task_template }: ServiceSpecInput): string => task_template?.container_spec?.image ?? '';
  const answers = await Promise.all(
    [...new Set(pinned.map(imageOf))].map(async (asked) => {
      const specs = pinned.filter((spec) => imageOf(spec) === asked);
      const registry_auth = await credentials(asked);
      const request = { image: asked, registry_auth, services: specs.map(({ name = '' }) => name), dry_run: isDryRun };
      const answer = await cluster.resolveImage(request, call);
      const hasDigest = ({ name = '' }: ServiceSpecInput): boolean => {
        const { image = '' } = current.get(name)?.task_template.container_spec ?? {};
        return image.includes('@') && isImageOf(image, asked);
      };
      const isKept = specs.every((spec) => isSame(spec) && hasDigest(spec));
      const isAssumed = isDryRun && answer.warning === '' && answer.platforms.length === 0;
      const present = isAssumed ? current.get(specs[0]?.name ?? '')?.task_template.placement : undefined;
      return { asked, withAuth: registry_auth !== '', isKept, ...answer, platforms: (present ?? answer).platforms };
    }),
  );
  const images = answers
    .filter(({ warning }) => warning !== '')
    .map(({ asked, reason, withAuth, isKept }) => ({ image: asked, reason, withAuth, isKept }));
  if (images.length > 0) report({ type: 'images-unresolved', images });
  return new Map(
    answers.map(({ asked, image, platforms }) => {
      const isResolved = image !== asked || platforms.length > 0;
      return [asked, isResolved ? { image, platforms } : undefined];
    }),
  );
}

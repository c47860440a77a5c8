/**
 * Reads the cluster's current state, and computes the plan that deploys a stack. Changes nothing. A revision is a
 * stored deploy in the stack's history, "payloads" are secrets and configs, and stored variables are the values that
 * the cluster keeps for a stack's `${VAR}` references.
 */
import { collectItems } from '../../lib/listing.js';
import { evaluateConvergence } from '../../model/convergence/converge.js';
import { createObservedState } from '../../model/convergence/observed.js';
import { matchesImageReference } from '../../model/image/reference.js';
import type { DeploySources } from '../../proto/gen/swarm/v1/DeploySources.js';
import { isMigrationService } from '../../model/service/migration.js';
import type { ServiceSpecInput } from '../../proto/gen/swarm/v1/ServiceSpec.js';
import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import type { VariableSetting } from '../../proto/gen/swarm/v1/VariableSetting.js';
import type { Config, Service, Task } from '../../proto/types.js';
import { STACK_IMAGE_LABEL, STACK_LABEL } from '../../stackfiles/convert/convert.js';
import { withDefaultUpdateOrders } from '../../stackfiles/convert/default-orders.js';
import { listSecretsToMatch } from '../../stackfiles/plan/objects.js';
import { hasChanges, type DeployPlan } from '../../stackfiles/plan/operations.js';
import { computePlan } from '../../stackfiles/plan/plan.js';
import { getPreDeployTarget } from '../../stackfiles/plan/pre-deploy.js';
import type { ResolvedImages } from '../../stackfiles/plan/services.js';
import type { LocalFileset } from '../../stackfiles/project-files/reader.js';
import type { ProjectFiles } from '../../stackfiles/project-files/resolve.js';
import type { StackSpecs } from '../../stackfiles/stack-specs.js';
import type { LocalValue } from '../../stackfiles/variables/local-values.js';
import type { VariableMention } from '../../stackfiles/variables/uses.js';
import { checkDatabasesRecognized, findEarlierBackups, withFeasibleBackups } from './backups.js';
import type { DeployContext, DeployReporter } from '../context.js';
import { listEnvFileWarnings } from './env-file-syntax.js';
import { hasOtherImageThanFile, listKeptImageWarnings, listUnstoredFileWarnings } from './file-warnings.js';
import { withFileChanges } from './filesets.js';
import { withFindings } from './findings.js';
import { fetchStackHistory, type StackHistory } from '../history.js';
import { checkLocalValues } from './local-values.js';
import { isUnchangedRedeploy } from './unchanged.js';
import { checkNoValuesLost, withLatestVariables } from './variables.js';
import { listUnselectedServices } from './unselected-services.js';
import type { Warning } from '../../model/warnings/warning.js';

/**
 * Returns the credentials for an image's registry, encoded as in a service's `pull_options`, or "" if there are none.
 */
export type RegistryAuthLookup = (image: string) => Promise<string>;

export interface DeployRequest {
  stack: string;
  /** The objects that the stack files declare. */
  wanted: StackSpecs;
  /** Also remove the stack's services, secrets and configs that `wanted` does not have. */
  prune: boolean;
  /**
   * For which services the registry is asked for a digest. `changed`: the file's image has changed. `differing`: the
   * service runs another image than the file names. Other services keep their image.
   */
  resolveImage: 'always' | 'changed' | 'differing' | 'never';
  /** The plan is only shown. A new image on Docker Hub is then assumed to have the platforms of the current image. */
  isDryRun?: boolean;
  credentials: RegistryAuthLookup;
  /**
   * The local files and folders that the services of `wanted` mount, and that the deploy uploads. Its `filesets` are
   * these files in packed form, one for each mount.
   */
  files?: Omit<ProjectFiles, 'convert'>;
  /** Variables to store together with the revision (`--set-env`). `wanted` already reflects their values. */
  settings?: VariableSetting[];
  /** The values that this machine's shell and env files have for stored variables. */
  localValues?: readonly LocalValue[] | undefined;
  /** Describes the input, such as the stack files, from which the deploy was made. It is stored in the revision. */
  sources?: DeploySources;
  /** Where the files use variables. */
  mentions?: readonly VariableMention[];
  /** The files are the stored ones, edited in the web UI. */
  isEdit?: boolean;
  /** The stack files, for the managers to store. Undefined if they are too large. */
  stackFiles?: StackFiles | undefined;
  /** The caller's own warnings, which the plan shows first. */
  warnings?: readonly Warning[];
}

/** A plan, with everything else that is needed to execute it. */
export interface PlannedDeploy {
  plan: DeployPlan;
  /** All services of the cluster, in their current state. */
  services: Service[];
  /** The stack's revisions, read before the services. */
  history: StackHistory;
  /** Plans are printed, so credentials are not part of them. They are added when a service is sent. */
  credentials: RegistryAuthLookup;
  /** The local files and folders that this machine can upload; one "fileset" for each mounted file or folder. */
  filesets?: readonly LocalFileset[];
  /** Undefined if the plan was not made from stack files. */
  sources?: DeploySources | undefined;
  stackFiles?: StackFiles | undefined;
  /** The variables to store, with their values. Plans are printed, so `plan` has only their names. */
  settings?: VariableSetting[];
  /** The variables that another call stores before the plan is executed. */
  unstoredVariables?: VariableSetting[];
  /** Set for an unchanged redeploy, with the warnings about local values that the stored ones override. */
  unchanged?: { ignoredValues: readonly string[] };
}

export async function planDeploy(
  context: DeployContext,
  request: DeployRequest,
  report: DeployReporter,
): Promise<PlannedDeploy> {
  const { stack, prune, credentials, settings = [] } = request;
  const localValueWarnings = await checkLocalValues(context, stack, request.localValues ?? [], settings);
  const withBackups = await withFeasibleBackups(context, request.wanted);
  const withOrders = await withDefaultUpdateOrders(withBackups, request.files?.filesets ?? []);
  const history = await fetchStackHistory(context, stack);
  const { wanted, warnings: variableWarnings } = await withLatestVariables(context, stack, withOrders, settings);
  const { services, networks, secrets, configs: listedConfigs } = await fetchClusterObjects(context);
  checkDatabasesRecognized(stack, wanted, services);
  const configs = await withConfigData(context, listedConfigs, request);
  /**
   * The plan must not remove secrets and configs that live tasks or stored revisions still use, so both are fetched
   * below. `ofRevisions` has the ids that revisions use.
   */
  const hasPayloads = secrets.length + configs.length > 0;
  const [sameSecrets, tasks, ofRevisions, images, failedJobs, earlierBackups] = await Promise.all([
    matchSecrets(context, listSecretsToMatch(wanted, stack, secrets)),
    hasPayloads ? fetchLiveTasks(context, stack, services) : [],
    hasPayloads ? fetchRevisionPayloadIds(context) : [],
    resolveImages(context, request, services, report),
    findFailedMigrations(context, stack, services),
    findEarlierBackups(context, request, services),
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
    unpruned: listUnselectedServices(request, services, history.revisions),
  };
  const { converted = [] } = request.files ?? {};
  const basePlan = computePlan(input);
  checkNoValuesLost(basePlan, wanted, history);
  // A deploy that changes nothing would repeat the warning each time.
  const storesFiles = request.sources !== undefined && (hasChanges(basePlan) || settings.length > 0);
  const warnings = [
    ...(storesFiles ? listUnstoredFileWarnings(request.stackFiles) : []),
    ...listKeptImageWarnings(basePlan),
    ...(request.warnings ?? []),
    ...listEnvFileWarnings(stack, wanted),
    ...localValueWarnings,
    ...earlierBackups.warnings,
    ...variableWarnings,
    ...(basePlan.warnings ?? []),
  ];
  /** `converted`: the host folders that this deploy copies into volumes (`--convert-folders`). */
  const annotatedPlan = {
    ...basePlan,
    ...(warnings.length > 0 && { warnings }),
    ...(settings.length > 0 && { setVariables: settings.map(({ name }) => name) }),
    ...(converted.length > 0 && { converted }),
  };
  const plan = await withFileChanges(context, annotatedPlan, request.files);
  const { sources, stackFiles, mentions = [], isEdit = false, files: { filesets = [] } = {} } = request;
  const planned = { plan, wanted, mentions, services, history: history.revisions, stackFiles, filesets, isEdit };
  const isUnchanged = !request.isDryRun && (await isUnchangedRedeploy(context, planned));
  return {
    plan,
    services,
    history,
    credentials,
    filesets,
    sources: sources && (await withFindings(context, { ...planned, sources, earlierBackups: earlierBackups.found })),
    stackFiles,
    settings,
    ...(isUnchanged && { unchanged: { ignoredValues: localValueWarnings } }),
  };
}

/** Lists all services, networks, secrets and configs of the cluster. Configs come without their data. */
export async function fetchClusterObjects({ cluster, call }: DeployContext) {
  const unfiltered = { filters: {} };
  const [listed, networks, secrets, configs] = await Promise.all([
    cluster.listServices(unfiltered, call).then(({ services }) => collectItems(services)),
    cluster.listNetworks(unfiltered, call).then(({ networks }) => collectItems(networks)),
    cluster.listSecrets(unfiltered, call).then(({ secrets }) => collectItems(secrets)),
    cluster.listConfigs(unfiltered, call).then(({ configs }) => collectItems(configs)),
  ]);
  return { services: listed.map(({ service }) => service), networks, secrets, configs };
}

/** Adds the data of the configs that the plan compares. Lists do not contain it. */
function withConfigData(
  { cluster, call }: DeployContext,
  listed: Config[],
  { stack, wanted }: DeployRequest,
): Promise<Config[]> {
  const names = new Set(wanted.configs.map(({ name }) => name));
  return Promise.all(
    listed.map(async (config) => {
      const isCompared = names.has(config.spec.name) || config.spec.labels[STACK_LABEL] === stack;
      return isCompared ? cluster.getConfig({ ref: config.id }, call) : config;
    }),
  );
}

const fetchRevisionPayloadIds = async ({ cluster, call }: DeployContext): Promise<string[]> =>
  (await cluster.getRevisionNeeds({}, call)).payloads.map(({ id }) => id);

/** Returns the ids of the secrets that already have the given data. Only the managers can compare it. */
async function matchSecrets(
  { cluster, call }: DeployContext,
  pairs: readonly { id: string; data: Buffer }[],
): Promise<ReadonlySet<string>> {
  const results = await Promise.all(
    pairs.map(async ({ id, data }) => ((await cluster.matchSecret({ ref: id, data }, call)).same ? [id] : [])),
  );
  return new Set(results.flat());
}

/**
 * Returns the running and ready tasks of the stack's services, whose secrets and configs must not be removed. Tasks of
 * other services are not fetched: such a task could use the stack's secrets and configs only through a long outdated
 * version of its service's specification.
 */
async function fetchLiveTasks(
  { cluster, call }: DeployContext,
  stack: string,
  services: readonly Service[],
): Promise<Task[]> {
  const ids = services.filter(({ spec }) => spec.labels[STACK_LABEL] === stack).map(({ id }) => id);
  if (ids.length === 0) return [];
  const filters = { service: { values: ids }, 'desired-state': { values: ['running', 'ready'] } };
  return collectItems((await cluster.listTasks({ filters }, call)).tasks);
}

/** Returns the names of the stack's failed migrations: the jobs that must succeed before other services are updated. */
async function findFailedMigrations(
  { cluster, call }: DeployContext,
  stack: string,
  services: readonly Service[],
): Promise<Set<string>> {
  const stackServices = services.filter(({ spec }) => spec.labels[STACK_LABEL] === stack);
  const specs = stackServices.map(({ spec }) => spec);
  const jobs = stackServices.filter(
    ({ spec }) => getPreDeployTarget(spec) !== undefined || isMigrationService(specs, spec),
  );
  if (jobs.length === 0) return new Set();
  /**
   * The input for `evaluateConvergence`, which tells from a job's tasks whether it has failed. A job that a user has
   * stopped is judged as if it were not stopped.
   */
  const observed = {
    ...createObservedState(),
    synced: true,
    services: new Map(jobs.map((job) => [job.id, { ...job, stopped: false }])),
  };
  const { tasks } = await cluster.listTasks({ filters: { service: { values: jobs.map(({ id }) => id) } } }, call);
  for (const [id, jobTasks] of Map.groupBy(await collectItems(tasks), ({ service_id }) => service_id))
    observed.tasks.set(id, new Map(jobTasks.map((task) => [task.id, task])));
  return new Set(
    jobs.filter(({ id }) => evaluateConvergence(observed, id).phase === 'failed').map(({ spec }) => spec.name),
  );
}

/**
 * Resolves each image to a digest, with one query per image. If a registry cannot resolve an image, reports that and
 * leaves the image as it is.
 */
async function resolveImages(
  { cluster, call }: DeployContext,
  { wanted, resolveImage: policy, credentials, isDryRun = false }: DeployRequest,
  services: readonly Service[],
  report: DeployReporter,
): Promise<ResolvedImages> {
  if (policy === 'never') return new Map();
  const current = new Map(services.map(({ spec }) => [spec.name, spec]));
  const hasSameImage = ({ name = '', labels }: ServiceSpecInput): boolean =>
    current.get(name)?.labels[STACK_IMAGE_LABEL] === labels?.[STACK_IMAGE_LABEL];
  const isPulled = ({ task_template }: ServiceSpecInput): boolean => !task_template?.container_spec?.never_pull;
  const runsOtherImage = ({ name = '' }: ServiceSpecInput): boolean => {
    const spec = current.get(name);
    return policy !== 'changed' && spec !== undefined && hasOtherImageThanFile(spec);
  };
  const toResolve = wanted.services.filter(
    (service) => isPulled(service) && (policy === 'always' || !hasSameImage(service) || runsOtherImage(service)),
  );
  const getImage = ({ task_template }: ServiceSpecInput): string => task_template?.container_spec?.image ?? '';
  const results = await Promise.all(
    [...new Set(toResolve.map(getImage))].map(async (requestedImage) => {
      const specs = toResolve.filter((spec) => getImage(spec) === requestedImage);
      const registry_auth = await credentials(requestedImage);
      const request = {
        image: requestedImage,
        registry_auth,
        services: specs.map(({ name = '' }) => name),
        dry_run: isDryRun,
      };
      const response = await cluster.resolveImage(request, call);
      const hasDigest = ({ name = '' }: ServiceSpecInput): boolean => {
        const { image = '' } = current.get(name)?.task_template.container_spec ?? {};
        return image.includes('@') && matchesImageReference(image, requestedImage);
      };
      /**
       * Whether all these services are already pinned to a digest of the image, which they keep if the registry fails.
       */
      const isKept = specs.every((spec) => hasSameImage(spec) && hasDigest(spec));
      const reusesPlatforms = isDryRun && response.warning === '' && response.platforms.length === 0;
      const currentPlacement = reusesPlatforms ? current.get(specs[0]?.name ?? '')?.task_template.placement : undefined;
      return {
        asked: requestedImage,
        withAuth: registry_auth !== '',
        isKept,
        ...response,
        platforms: (currentPlacement ?? response).platforms,
      };
    }),
  );
  const images = results
    .filter(({ warning }) => warning !== '')
    .map(({ asked: requestedImage, reason, withAuth, isKept }) => ({
      image: requestedImage,
      reason,
      withAuth,
      isKept,
    }));
  if (images.length > 0) report({ type: 'images-unresolved', images });
  return new Map([
    // No registry has an image that is never pulled, but the file's image applies all the same.
    ...wanted.services.filter(runsOtherImage).map((service) => [getImage(service), undefined] as const),
    ...results.map(({ asked: requestedImage, image, platforms }) => {
      const isResolved = image !== requestedImage || platforms.length > 0;
      return [requestedImage, isResolved ? { image, platforms } : undefined] as const;
    }),
  ]);
}

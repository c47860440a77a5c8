/**
 * Redacts API responses for the roles below `admin`: hides sensitive values of objects outside the caller's own stacks.
 * `authorizer.owns(object)` and `authorizer.has(stack)` say whether something is the caller's own. The compiler
 * requires an entry in RESPONSE_REDACTORS for each API method that these roles may call.
 */
import { HIDDEN } from '../../../lib/hidden.js';
import { mapLazyList } from '../../../lib/listing.js';
import { createHistoryHider } from '../../../model/access/hidden-history.js';
import {
  hideNetworkValues,
  hideRepositoryAddresses,
  hideSecretOrConfigValues,
  hideServiceValues,
  hideTaskValues,
  hideVolumeValues,
} from '../../../model/access/hiding.js';
import type { LogMasker } from '../../../model/access/log-masker.js';
import { hideEntryValues } from '../../../model/access/visible-keys.js';
import type { MethodsWithMinRole } from '../../../model/access/table.js';
import type { MethodResponse } from '../../../model/cluster-api.js';
import { parseVariableSecretName } from '../../../model/variables/names.js';
import type { ServiceLogsResponse } from '../../../proto/gen/swarm/v1/ServiceLogsResponse.js';
import type { Config, Network, Secret, Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { StackAuthorizer } from './stack-authorizer.js';

type ObjectRedactor<Value> = (value: Value, authorizer: StackAuthorizer) => Value;
export type ResponseRedactor<Value> = (
  value: Value,
  authorizer: StackAuthorizer,
  view: StoreView,
  logs: LogMasker,
) => Value;

const unchanged = <Value>(value: Value): Value => value;

const redactService: ObjectRedactor<Service> = (item, authorizer) =>
  authorizer.owns(item.spec) ? item : hideServiceValues(item);
const redactNetwork: ObjectRedactor<Network> = (item, authorizer) =>
  authorizer.owns(item.spec) ? item : hideNetworkValues(item);
const redactSecretOrConfig = <Item extends Secret | Config>(item: Item, authorizer: StackAuthorizer): Item =>
  authorizer.owns(item.spec) ? item : hideSecretOrConfigValues(item);
const redactTask: ObjectRedactor<Task> = (item, authorizer) =>
  authorizer.owns({ name: item.service_name, labels: item.service_labels }) ? item : hideTaskValues(item);

/** Returns a function that hides the sensitive values in an earlier specification of a service. */
const createHistoryRedactor = (view: StoreView) => createHistoryHider((name) => view.services.byName(name)?.spec);
const redactStackRevision = (
  item: StackRevision,
  authorizer: StackAuthorizer,
  hide: ReturnType<typeof createHistoryRedactor>,
): StackRevision => {
  if (authorizer.has(item.stack)) return item;
  // An env file reads the end of a password such as "pa$word" as the name of an unset variable.
  const sources = item.sources && { ...item.sources, absent: [], unset_variables: [] };
  return { ...item, services: item.services.map(hide), sources };
};

/**
 * The redactor for each API method's response. "Run" in a method's name means a one-off task of `swarm run`, and a
 * "fileset" is a local file or folder that a deploy uploads.
 */
export const RESPONSE_REDACTORS: {
  readonly [Name in MethodsWithMinRole<'view' | 'deploy'>]: ResponseRedactor<MethodResponse<Name>>;
} = {
  getCluster: (cluster) => ({
    ...cluster,
    root_ca: { ...cluster.root_ca, worker_join_token: '', manager_join_token: '' },
    spec: { ...cluster.spec, external_cas: [], acme: null }, // their URLs may contain passwords
  }),
  listNodes: unchanged,
  getNode: unchanged,

  createService: redactService,
  listServices: ({ services }, authorizer) => ({
    services: mapLazyList(services, (listed) => ({ ...listed, service: redactService(listed.service, authorizer) })),
  }),
  getService: redactService,
  updateService: redactService,
  removeService: unchanged,
  promote: unchanged,
  setStopped: unchanged,
  getRevisionNeeds: unchanged,
  listServiceRevisions: ({ revisions }, authorizer, view) => {
    const hide = createHistoryRedactor(view);
    return {
      revisions: revisions.map((item) => (authorizer.owns(item.spec) ? item : { ...item, spec: hide(item.spec) })),
    };
  },

  prepareRun: unchanged,
  followRun: redactTask,
  endRun: unchanged,

  listStackVariables: (list, authorizer) => ({
    ...list,
    variables: list.variables.map((item) =>
      authorizer.has(parseVariableSecretName(item.secret_name)?.stack)
        ? item
        : { ...item, value: item.value && HIDDEN, import_digest: '' },
    ),
  }),
  getBuildSecrets: unchanged,
  setStackVariables: unchanged,

  listRemovedStacks: unchanged,
  listStackRevisions: ({ revisions, recoverable }, authorizer, view) => {
    const hide = createHistoryRedactor(view);
    return { revisions: revisions.map((item) => redactStackRevision(item, authorizer, hide)), recoverable };
  },
  deployStack: unchanged,
  getStackDefinition: unchanged,
  recoverObjects: unchanged,
  commitFilesets: unchanged,
  uploadFileset: unchanged,
  previewFileset: unchanged,
  findProjectVolumes: unchanged,

  controlStackFollow: unchanged,
  listStackFollows: ({ follows }, authorizer) => ({
    follows: follows.map((item) =>
      authorizer.has(item.id) ? item : { ...item, attempt: item.attempt && { ...item.attempt, plan: '' } },
    ),
  }),
  readFollowLog: unchanged,
  unfollowStack: unchanged,

  listTasks: ({ tasks }, authorizer) => ({ tasks: mapLazyList(tasks, (item) => redactTask(item, authorizer)) }),
  getTask: redactTask,
  explainTask: (response, authorizer) => ({
    ...response,
    task: response.task && redactTask(response.task as Task, authorizer),
  }),
  preview: unchanged,
  resolveImage: unchanged,

  createSecret: redactSecretOrConfig,
  listSecrets: ({ secrets }, authorizer) => ({
    secrets: mapLazyList(secrets, (item) => redactSecretOrConfig(item, authorizer)),
  }),
  getSecret: redactSecretOrConfig,
  updateSecret: redactSecretOrConfig,
  removeSecret: unchanged,
  matchSecret: unchanged,

  createConfig: redactSecretOrConfig,
  listConfigs: ({ configs }, authorizer) => ({
    configs: mapLazyList(configs, (item) => redactSecretOrConfig(item, authorizer)),
  }),
  getConfig: redactSecretOrConfig,
  updateConfig: redactSecretOrConfig,
  removeConfig: unchanged,

  createNetwork: redactNetwork,
  listNetworks: ({ networks }, authorizer) => ({
    networks: mapLazyList(networks, (item) => redactNetwork(item, authorizer)),
  }),
  getNetwork: (response, authorizer) => ({
    ...response,
    network: response.network && redactNetwork(response.network as Network, authorizer),
  }),
  removeNetwork: unchanged,
  findListeners: unchanged,
  countDisruptions: unchanged,

  listRoutes: unchanged, // all roles see all services, and no value of a route could be a password
  setMaintenance: unchanged,
  getDnsZone: unchanged,
  listDnsZones: unchanged,

  listAlertChannels: unchanged,
  getHealth: unchanged,
  listSilences: unchanged,

  listBackups: ({ repositories }) => ({ repositories: repositories.map((item) => ({ ...item, address: HIDDEN })) }),
  listBackupSets: unchanged,
  listStackBackups: ({ stacks }) => ({
    stacks: stacks.map((item) => ({ ...item, status: hideRepositoryAddresses(item.status) })),
  }),
  listVolumes: ({ volumes }) => ({ volumes: volumes.map(hideVolumeValues) }),
  getVolume: hideVolumeValues,
  measureVolumes: unchanged,
  listAnonymousVolumes: unchanged,
  findImageVolumes: unchanged,

  watch: (event, authorizer, view) => ({
    ...event,
    ...(event.service && { service: redactService(event.service as Service, authorizer) }),
    ...(event.task && { task: redactTask(event.task as Task, authorizer) }),
    ...(event.secret && { secret: redactSecretOrConfig(event.secret as Secret, authorizer) }),
    ...(event.config && { config: redactSecretOrConfig(event.config as Config, authorizer) }),
    ...(event.network && { network: redactNetwork(event.network as Network, authorizer) }),
    ...(event.stack_revision && {
      stack_revision: redactStackRevision(
        event.stack_revision as StackRevision,
        authorizer,
        createHistoryRedactor(view),
      ),
    }),
  }),
  serviceLogs: (message, _authorizer, _view, logs) => logs.maskResponse(message as ServiceLogsResponse),
  searchLogs: (message, _authorizer, _view, logs) => logs.maskResponse(message),
  /** The cluster's event history and audit log. */
  timeline: (message, authorizer, _view, logs) => ({
    ...message,
    entries: message.entries.map((entry) =>
      authorizer.has(entry.stack) ? entry : logs.maskEntry(hideEntryValues(entry)),
    ),
  }),
  getUsage: unchanged,
};

/**
 * Redacts API responses for the roles below `admin`: hides sensitive values of objects outside the caller's own stacks.
 * The compiler requires a row for each call that these roles may make.
 */
import { mapListing } from '../../../lib/listing.js';
import { historyHider } from '../../../model/access/hidden-history.js';
import { withoutAddresses } from '../../../model/access/hidden-targets.js';
import { hiddenNetwork, hiddenPayload, hiddenService, hiddenTask, hiddenVolume } from '../../../model/access/hiding.js';
import { HIDDEN, hiddenEntry } from '../../../model/access/open-keys.js';
import type { CallsOf } from '../../../model/access/table.js';
import type { AnswerOf } from '../../../model/cluster-api.js';
import { valueNameOf } from '../../../model/variables/names.js';
import type { Config, Network, Secret, Service, StackRevision, Task } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import type { OwnStacks } from './own-stacks.js';

type Shown<Value> = (value: Value, own: OwnStacks) => Value;
type Row<Value> = (value: Value, own: OwnStacks, view: StoreView) => Value;

const asItIs = <Value>(value: Value): Value => value;

const service: Shown<Service> = (one, own) => (own.owns(one.spec) ? one : hiddenService(one));
const network: Shown<Network> = (one, own) => (own.owns(one.spec) ? one : hiddenNetwork(one));
const payload = <One extends Secret | Config>(one: One, own: OwnStacks): One =>
  own.owns(one.spec) ? one : hiddenPayload(one);
const task: Shown<Task> = (one, own) =>
  own.owns({ name: one.service_name, labels: one.service_labels }) ? one : hiddenTask(one);

const aboutBackups = <Value>(value: Value, _own: OwnStacks, view: StoreView): Value =>
  withoutAddresses(value, view.backupTargets.values());

const hiderOn = (view: StoreView) => historyHider((name) => view.services.byName(name)?.spec);
const stackRevision = (one: StackRevision, own: OwnStacks, hide: ReturnType<typeof hiderOn>): StackRevision =>
  own.has(one.stack) ? one : { ...one, services: one.services.map(hide) };

export const SHOWN: { readonly [Name in CallsOf<'view' | 'deploy'>]: Row<AnswerOf<Name>> } = {
  getCluster: (cluster) => ({
    ...cluster,
    root_ca: { ...cluster.root_ca, worker_join_token: '', manager_join_token: '' },
    spec: { ...cluster.spec, external_cas: [], acme: null }, // their URLs may contain passwords
  }),
  listNodes: asItIs,
  getNode: asItIs,

  createService: service,
  listServices: ({ services }, own) => ({
    services: mapListing(services, (listed) => ({ ...listed, service: service(listed.service, own) })),
  }),
  getService: service,
  updateService: service,
  removeService: asItIs,
  promote: asItIs,
  setStopped: asItIs,
  getRevisionNeeds: asItIs,
  listServiceRevisions: ({ revisions }, own, view) => {
    const hide = hiderOn(view);
    return { revisions: revisions.map((one) => (own.owns(one.spec) ? one : { ...one, spec: hide(one.spec) })) };
  },

  prepareRun: asItIs,
  followRun: task,
  endRun: asItIs,

  listStackVariables: (list, own) => ({
    ...list,
    variables: list.variables.map((one) =>
      own.has(valueNameOf(one.secret_name)?.stack) ? one : { ...one, value: one.value && HIDDEN, import_digest: '' },
    ),
  }),
  setStackVariables: asItIs,

  listStackRevisions: ({ revisions, recoverable }, own, view) => {
    const hide = hiderOn(view);
    return { revisions: revisions.map((one) => stackRevision(one, own, hide)), recoverable };
  },
  deployStack: asItIs,
  recoverObjects: asItIs,
  commitFilesets: asItIs,
  uploadFileset: asItIs,
  previewFileset: asItIs,
  findProjectVolumes: asItIs,

  listTasks: ({ tasks }, own) => ({ tasks: mapListing(tasks, (one) => task(one, own)) }),
  getTask: task,
  explainTask: (answer, own) => ({ ...answer, task: answer.task && task(answer.task as Task, own) }),
  preview: asItIs,
  resolveImage: asItIs,

  createSecret: payload,
  listSecrets: ({ secrets }, own) => ({ secrets: mapListing(secrets, (one) => payload(one, own)) }),
  getSecret: payload,
  updateSecret: payload,
  removeSecret: asItIs,
  matchSecret: asItIs,

  createConfig: payload,
  listConfigs: ({ configs }, own) => ({ configs: mapListing(configs, (one) => payload(one, own)) }),
  getConfig: payload,
  updateConfig: payload,
  removeConfig: asItIs,

  createNetwork: network,
  listNetworks: ({ networks }, own) => ({ networks: mapListing(networks, (one) => network(one, own)) }),
  getNetwork: (answer, own) => ({ ...answer, network: answer.network && network(answer.network as Network, own) }),
  removeNetwork: asItIs,
  findListeners: asItIs,
  countDisruptions: asItIs,

  listRoutes: asItIs, // all roles see all services, and no value of a route could be a password
  setMaintenance: asItIs,
  getDnsZone: asItIs,
  listDnsZones: asItIs,

  listAlertChannels: asItIs,
  getAlertChannel: asItIs,
  getHealth: aboutBackups,
  listSilences: asItIs,

  listBackups: aboutBackups,
  listBackupSets: aboutBackups,
  listStackBackups: aboutBackups,
  listVolumes: ({ volumes }, own, view) => aboutBackups({ volumes: volumes.map(hiddenVolume) }, own, view),
  getVolume: (volume, own, view) => aboutBackups(hiddenVolume(volume), own, view),
  measureVolumes: asItIs,
  listAnonymousVolumes: asItIs,
  findImageVolumes: asItIs,

  watch: (event, own, view) => ({
    ...event,
    ...(event.service && { service: service(event.service as Service, own) }),
    ...(event.task && { task: task(event.task as Task, own) }),
    ...(event.secret && { secret: payload(event.secret as Secret, own) }),
    ...(event.config && { config: payload(event.config as Config, own) }),
    ...(event.network && { network: network(event.network as Network, own) }),
    ...(event.stack_revision && {
      stack_revision: stackRevision(event.stack_revision as StackRevision, own, hiderOn(view)),
    }),
  }),
  serviceLogs: asItIs,
  searchLogs: asItIs,
  timeline: (message, own, view) => ({
    ...message,
    entries: aboutBackups(message.entries, own, view).map((entry) =>
      own.has(entry.stack) ? entry : hiddenEntry(entry),
    ),
  }),
  getUsage: asItIs,
};

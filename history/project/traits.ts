/** Ways to keep and to update a site that a drawn project gets afterwards. Each has a name that `--only` takes. */
import type { Dice } from '../../sim/dice.js';
import {
  canBeUpgraded,
  canShareData,
  drawPages,
  hasOnlyCopy,
  listStorage,
  type Project,
  type Service,
  type Storage,
} from './project.js';

/** Returns undefined if no service of the project is fit for the trait. */
type AddTrait = (project: Project, dice: Dice) => Project | undefined;

const changeOne =
  (isFit: (service: Service) => boolean, change: (service: Service, dice: Dice) => Partial<Service>): AddTrait =>
  (project, dice) => {
    const service = project.services.find(isFit);
    const changed = service && { ...service, ...change(service, dice) };
    return changed && { ...project, services: project.services.map((each) => (each === service ? changed : each)) };
  };

const isAnonymous = ({ storage }: Service): boolean => storage?.type === 'anonymous volume';

/** A Redis on such a volume counts as a cache. */
const addAnonymousVolume: AddTrait = (project, dice) => {
  const {
    services,
    backup,
    restoresOnLoss: _,
    ...rest
  } = changeOne(
    (service) => hasOnlyCopy(service) && !service.savesAtStop && service.subpath === undefined,
    ({ id }) => ({ storage: { type: 'anonymous volume', name: 'anonymous', key: id }, hasDumps: false }),
  )(project, dice) ?? project;
  const owner = services.find(isAnonymous);
  // Only a named volume has keys of its own, and other users.
  const others = services.filter(({ sharesWith }) => sharesWith !== owner?.id);
  return owner && { ...rest, services: others, backup: backup === 'volumes' ? 'stack' : backup };
};

const toVolume = (storage: Storage): Storage => ({ ...storage, type: 'volume' });

/** Nobody could know that SQLite must not be open on two hosts, so its shared storage always becomes a volume. */
function drawReplicaStorage(service: Service, dice: Dice): Partial<Service> {
  const { id, storage, uploads } = service;
  const isOnNetwork = storage?.type === 'shared folder' || storage?.type === 'nfs volume';
  if (id !== 'notes' || !storage || !(isOnNetwork || dice.chance(600))) return {};
  return {
    storage: toVolume(storage),
    ...(uploads && { uploads: { ...uploads, storage: toVolume(uploads.storage) } }),
  };
}

const addReplicas = changeOne(
  (service) => hasOnlyCopy(service) && !isAnonymous(service),
  (service, dice) => {
    // With `x-shared`, the file says that its program can share files, which this one cannot.
    const sharing = service.savesAtStop ? {} : dice.pick([{}, {}, { isShared: true }, { isShared: false }]);
    // Each replica has a host name of its own.
    const traits = { mayScale: true, keepsDataUnderHostname: false, ...sharing, ...drawReplicaStorage(service, dice) };
    return { ...traits, replicas: canShareData({ ...service, ...traits }) ? dice.pick([1, 2, 2, 3]) : 1 };
  },
);

/** A commit's checkout has none of the folders that exist only on the operator's host. */
const addBranch: AddTrait = (project) =>
  project.services.flatMap(listStorage).some(({ type }) => type === 'existing project folder')
    ? undefined
    : { ...project, followsBranch: true };

const useDefaultBackups: AddTrait = ({ freezes: _, ...project }) => ({ ...project, backup: 'default' });
const optOutOfBackups: AddTrait = (project) => (project.backup === 'none' ? { ...project, backup: 'off' } : undefined);

/** The site that calls PostgreSQL mostly becomes one. Otherwise the project gets a further site, without a database. */
const addStatelessSite: AddTrait = (project, dice) => {
  const blog = project.services.find(({ id, updatesItself }) => id === 'blog' && !updatesItself);
  const former = blog && dice.chance(800) ? blog : undefined;
  const { storage: _storage, target: _target, ...site } = former ?? drawPages(dice);
  const stateless = { hasImageVolumes: dice.chance(750), hasLogVolume: dice.chance(400) };
  const update = {
    ...(dice.chance(500) && { failure_action: 'rollback' }),
    ...(dice.chance(400) && { order: 'start-first' }),
  };
  const replicas = dice.pick(stateless.hasLogVolume ? [2, 3] : [1, 1, 2]);
  const others = project.services.filter((service) => service !== former);
  return { ...project, services: [...others, { ...site, stateless, update, replicas }] };
};

/** `share`: in how many of a thousand seeds it is tried. */
export const TRAITS = {
  'anonymous volume': { share: 180, add: addAnonymousVolume },
  replicas: { share: 400, add: addReplicas },
  push: { share: 250, add: addBranch },
  'auto update': { share: 180, add: changeOne(canBeUpgraded, () => ({ updatesItself: true })) },
  'default backups': { share: 300, add: useDefaultBackups },
  'no backups': { share: 400, add: optOutOfBackups },
  'stateless site': { share: 250, add: addStatelessSite },
} satisfies Record<string, { share: number; add: AddTrait }>;
export type TraitName = keyof typeof TRAITS;

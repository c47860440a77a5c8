/** What people change in a stack file between two deploys. */
import type { Dice } from '../../sim/dice.js';
import type { EditRecord } from '../history.js';
import { canShareData, createStorage, listAdditions, type Project, type Service } from './project.js';

export interface Edit extends Omit<EditRecord, 'at'> {
  readonly project: Project;
}

interface EditContext {
  readonly dice: Dice;
  readonly project: Project;
  /** The states of the file so far, oldest first. */
  readonly earlier: readonly Project[];
}

/** Returns undefined if the project has nothing that it could change. */
type DrawEdit = (context: EditContext) => Edit | undefined;

/** Returns an edit of one of the services that `isFit` accepts. */
function editService(
  isFit: (service: Service) => unknown,
  change: (service: Service, context: EditContext) => [Partial<Service>, string, newStorage?: string] | undefined,
): DrawEdit {
  return (context) => {
    const { dice, project } = context;
    const candidates = project.services.filter(isFit);
    const service = candidates.length > 0 ? dice.pick(candidates) : undefined;
    const [changed, description, name] = (service && change(service, context)) ?? [];
    if (!service || !changed) return undefined;
    const services = project.services.map((each) => (each === service ? { ...each, ...changed } : each));
    return {
      project: { ...project, services },
      description: `${service.name}: ${description}`,
      ...(name !== undefined && { newStorage: { site: service.neededBy ?? service.id, name } }),
    };
  };
}

/** Returns a suffix for names that no earlier state of the file has used. */
const getSerial = ({ earlier }: EditContext): number => earlier.length + 1;
const hasSiteData = ({ id, program }: Service): boolean => id === 'notes' || program === 'postgres';
/** Such a volume is known only by its service and its path. Another name or path asks for a new one, as under Compose. */
const hasAnonymousData = ({ storage }: Service): boolean => storage?.type === 'anonymous volume';
const isOptional = ({ site, program }: Service): boolean => !site && program !== 'postgres' && program !== 'store';

const releaseOne = editService(
  () => true,
  ({ release }) => [{ release: release + 1 }, 'a new release'],
);

const releaseAll: DrawEdit = ({ project }) => ({
  project: { ...project, services: project.services.map((each) => ({ ...each, release: each.release + 1 })) },
  description: 'a new release of all services',
});

const breakRelease = editService(
  ({ site }) => site,
  ({ release, site }, { dice }) => {
    // Only a proxy sees the answers, and a published port has none.
    const defect = dice.pick(['exit', 'exit-later', 'exit-later', site === 'port' ? 'exit' : 'errors'] as const);
    return [{ defect, isDefectInImage: false, release: release + 1 }, `a release with the defect ${defect}`];
  },
);

const addService: DrawEdit = ({ dice, project }) => {
  const additions = listAdditions(dice, project.services);
  const [cache] = additions.filter(([first]) => first?.program === 'redis');
  const added = (dice.chance(400) && cache) || (additions.length > 0 ? dice.pick(additions) : undefined);
  const description = `add ${added?.map(({ name }) => name).join(' and ')}`;
  return added && { project: { ...project, services: [...project.services, ...added] }, description };
};

const removeService: DrawEdit = ({ dice, project }) => {
  const candidates = project.services.filter((service) => isOptional(service) && service.id !== 'mailer');
  if (candidates.length === 0) return undefined;
  const { id, name } = dice.pick(candidates);
  const services = project.services.filter((each) => each.id !== id && each.sharesWith !== id);
  return { project: { ...project, services }, description: `remove ${name}` };
};

/**
 * The members of a store have each other's names in their data. Without `--prune`, the old service runs on, and would
 * overwrite the file of a program that saves at its stop.
 */
const renameService = editService(
  (service) => service.program !== 'store' && !service.sharesWith && !service.savesAtStop && !hasAnonymousData(service),
  ({ id, name }) => {
    const next = name === id ? `my${id}` : id;
    return [{ name: next }, `rename it to ${next}`];
  },
);

const replaceStorage = editService(hasSiteData, ({ id, storage }, context) => {
  const name = `${id}${getSerial(context)}`;
  if (!storage) return undefined;
  const type = storage.type === 'anonymous volume' ? 'volume' : storage.type;
  return [{ storage: { ...storage, type, name } }, `use the ${type} ${name}`, name];
});

const returnToStorage = editService(hasSiteData, ({ id, storage }, { earlier }) => {
  const services = earlier.flatMap((project) => project.services);
  const former = services.findLast((each) => each.id === id && each.storage?.name !== storage?.name)?.storage;
  return former && [{ storage: former }, `use the ${former.type} ${former.name} again`];
});

const renameDeviceVolume = editService(
  ({ storage }) => storage?.type === 'bind volume' || storage?.type === 'nfs volume',
  ({ storage }, context) => {
    const key = `disk${getSerial(context)}`;
    return storage && [{ storage: { ...storage, key } }, `rename its volume to ${key}, with the same device`];
  },
);

/** The product knows Redis's data by its path. */
const changeTarget = editService(
  (service) => hasSiteData(service) && !service.savesAtStop && !hasAnonymousData(service),
  (_service, context) => {
    const target = `/var/lib/state${getSerial(context)}`;
    return [{ target }, `mount its data at ${target}`];
  },
);

/** The new mount hides the files that the app has written so far. */
const addNestedMount = editService(
  ({ id, uploads, savesAtStop }) => id === 'notes' && !uploads && !savesAtStop,
  (_service, context) => {
    const storage = { ...createStorage('volume', 'uploads'), name: `uploads${getSerial(context)}` };
    const description = `mount the volume ${storage.name} at the folder of its uploads`;
    return [{ uploads: { storage, isNested: true } }, description, storage.name];
  },
);

const changeSubpath = editService(
  ({ subpath }) => subpath,
  (_service, context) => {
    const subpath = `part${getSerial(context)}`;
    return [{ subpath }, `mount the subpath ${subpath} of its volume`, subpath];
  },
);

const rotateSecret: DrawEdit = ({ project }) =>
  project.secretVersion === undefined
    ? undefined
    : { project: { ...project, secretVersion: project.secretVersion + 1 }, description: 'change the secret' };

const changeDataFolder = editService(
  ({ program, hasDumps }) => program === 'postgres' && !hasDumps,
  (_service, context) => {
    const dataFolder = `pgdata${getSerial(context)}`;
    return [{ dataFolder }, `set PGDATA to the folder ${dataFolder} of its mount`, dataFolder];
  },
);

const changeReplicas = editService(
  (service) => canShareData(service) || (service.program === 'app' && !service.storage && !service.sharesWith),
  (service) => {
    const least = service.stateless?.hasLogVolume ? 2 : 1;
    const replicas = service.replicas === least ? least + 1 : least;
    return [{ replicas }, `replicas: ${replicas}`];
  },
);

interface EditKind {
  /** In how many of a thousand seeds it is drawn. */
  readonly share: number;
  readonly draw: DrawEdit;
  /** `none`: it breaks nothing, and leaves no data behind. `orphan`: that holds only for a deploy with `--prune`. */
  readonly risk: 'none' | 'orphan' | 'outage' | 'data';
}

export const EDITS = {
  releaseOne: { share: 300, draw: releaseOne, risk: 'none' },
  releaseAll: { share: 250, draw: releaseAll, risk: 'none' },
  breakRelease: { share: 500, draw: breakRelease, risk: 'outage' },
  addService: { share: 550, draw: addService, risk: 'none' },
  removeService: { share: 200, draw: removeService, risk: 'orphan' },
  renameService: { share: 300, draw: renameService, risk: 'orphan' },
  replaceStorage: { share: 250, draw: replaceStorage, risk: 'data' },
  returnToStorage: { share: 400, draw: returnToStorage, risk: 'data' },
  renameDeviceVolume: { share: 300, draw: renameDeviceVolume, risk: 'none' },
  changeTarget: { share: 150, draw: changeTarget, risk: 'none' },
  addNestedMount: { share: 250, draw: addNestedMount, risk: 'data' },
  changeSubpath: { share: 400, draw: changeSubpath, risk: 'data' },
  changeDataFolder: { share: 150, draw: changeDataFolder, risk: 'data' },
  changeReplicas: { share: 150, draw: changeReplicas, risk: 'none' },
  rotateSecret: { share: 600, draw: rotateSecret, risk: 'none' },
} satisfies Record<string, EditKind>;
export type EditName = keyof typeof EDITS;

/** Makes the first of the edits that fits the project. Returns it with its name. */
export function applyEdit(names: readonly EditName[], context: EditContext): [EditName, Edit] | undefined {
  for (const name of names) {
    const edit = EDITS[name].draw(context);
    if (edit) return [name, edit];
  }
  return undefined;
}

/** Returns undefined if no release is broken. */
export function repairRelease(project: Project): Edit | undefined {
  if (!project.services.some(({ defect }) => defect)) return undefined;
  const services = project.services.map((each) =>
    each.defect ? { ...each, defect: undefined, release: each.release + 1 } : each,
  );
  return { project: { ...project, services }, description: 'repair the broken release' };
}

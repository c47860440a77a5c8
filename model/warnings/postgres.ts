/** Warns if PostgreSQL would not find its data, or keep it outside the mount that is meant for it. */
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { ContainerSpec, Mount } from '../../proto/types.js';
import { hasDefaultCommand } from '../directories/programs.js';
import { findServerDataPath, isDataTarget, recognizeContainerServer } from '../directories/servers.js';
import {
  getPostgresDataPath,
  isOfficialPostgres,
  LEGACY_POSTGRES_DATA,
  parsePostgresMajor,
  POSTGRES_HOME,
} from '../image/postgres.js';
import { normalizeMountTarget } from '../volume/anonymous.js';
import { isWithinFolder } from '../volume/shadows.js';
import { mayRelocateData } from './images.js';
import { listCollationWarnings, listPostgresVersionWarnings } from './postgres-version.js';
import type { InspectedChanges } from './proposal.js';

/** No other mount path helps with the data of another major version, so that warning replaces the one on the mount. */
export const listPostgresWarnings = ({ services, images }: InspectedChanges): string[] =>
  services.flatMap((change) => {
    const { spec, before } = change;
    const container = spec.task_template.container_spec;
    const aboutVersion = before ? listPostgresVersionWarnings(spec, before, images) : [];
    const checksMount = aboutVersion.length === 0 && mayRelocateData(change);
    const problem = checksMount ? describeMountProblem(container, images.get(container.image)) : undefined;
    return [
      ...aboutVersion,
      ...(problem === undefined ? [] : [`${spec.name}: ${problem}`]),
      ...(before ? listCollationWarnings(spec, before, images) : []),
    ];
  });

/** Settings that can move the data away from PGDATA. */
const OTHER_DATA_SETTING = /data[_-]directory|config[_-]file/;

const runsPostgres = (container: ContainerSpec): boolean =>
  hasDefaultCommand(container) || recognizeContainerServer(container)?.kind.name === 'PostgreSQL';

/** Returns the data directory, if the container runs the PostgreSQL of its image and that directory is known. */
export function findPostgresData(container: ContainerSpec, image: ImageVolumes | undefined): string | undefined {
  if (!image?.postgres_data || !runsPostgres(container)) return undefined;
  if (OTHER_DATA_SETTING.test([...container.command, ...container.args].join(' '))) return undefined;
  const path = findServerDataPath('PostgreSQL', container) ?? image.postgres_data;
  return /^\/[\w./-]*$/.test(path) ? normalizeMountTarget(path) : undefined;
}

/** Returns what is wrong with the mounts of a PostgreSQL server, and what to do. */
export function describeMountProblem(container: ContainerSpec, image: ImageVolumes | undefined): string | undefined {
  const mounts = container.mounts.filter(({ source, read_only }) => source !== '' && !read_only);
  const legacy = mounts.find(({ target }) => normalizeMountTarget(target) === LEGACY_POSTGRES_DATA);
  if (!image?.is_exact) return legacy && describeLikelyRefusal(container, mounts);
  const data = findPostgresData(container, image);
  if (data === undefined) return undefined;
  const holder = mounts.find(({ target }) => isWithinFolder(data, target));
  const { postgres_major: major } = image;
  if (legacy && major >= 18 && data === getPostgresDataPath(major)) {
    const advice = holder
      ? `Remove the mount of ${legacy.source} there`
      : `Mount ${legacy.source} at ${POSTGRES_HOME} instead. If it has the data of an older version, use that version's tag`;
    return `PostgreSQL ${major} keeps its data in ${data}, and refuses to initialize it with a mount at ${LEGACY_POSTGRES_DATA}. ${advice}`;
  }
  const unused = mounts.find(({ target }) => isDataTarget(target, POSTGRES_HOME));
  if (holder || !unused) return undefined;
  const volume = image.targets.map(normalizeMountTarget).findLast((target) => isWithinFolder(data, target));
  const path = volume ?? (isWithinFolder(data, POSTGRES_HOME) ? POSTGRES_HOME : data);
  return (
    `PostgreSQL keeps its data in ${data}, which is not in ${unused.source}, so each task starts empty. ` +
    `Mount ${unused.source} at ${path} instead of ${unused.target}`
  );
}

/** The version behind a name is not certain, so the advice is one that suits every version. */
function describeLikelyRefusal(container: ContainerSpec, mounts: readonly Mount[]): string | undefined {
  const major = isOfficialPostgres(container.image) ? parsePostgresMajor(container.image) : undefined;
  if (major === undefined || (major !== 'floating' && major < 18)) return undefined;
  if (!runsPostgres(container) || findServerDataPath('PostgreSQL', container) !== undefined) return undefined;
  const mayHaveOtherData = mounts.filter(({ target }) => isDataTarget(target, POSTGRES_HOME)).length > 1;
  const advice = mayHaveOtherData
    ? 'Keep only the mount that has the data'
    : `To keep the data there, set PGDATA=${LEGACY_POSTGRES_DATA}`;
  return `from version 18 on, PostgreSQL refuses to initialize its data with a mount at ${LEGACY_POSTGRES_DATA}. ${advice}`;
}

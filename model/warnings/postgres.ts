/** Finds out if PostgreSQL would not find its data, or keep it outside the mount that is meant for it. */
import { POSTGRES } from '../../lib/programs.js';
import type { ImageVolumes } from '../../proto/gen/swarm/v1/ImageVolumes.js';
import type { ContainerSpec, Mount, ServiceSpec } from '../../proto/types.js';
import { hasDefaultCommand } from '../directories/programs.js';
import { findServerDataPath, isDataTarget, recognizeContainerServer } from '../directories/servers.js';
import {
  getPostgresDataPath,
  isOfficialPostgres,
  LEGACY_POSTGRES_DATA,
  parsePostgresMajor,
  POSTGRES_HOME,
} from '../image/postgres.js';
import { createQuestion } from '../questions/question.js';
import { normalizeMountTarget } from '../volume/anonymous.js';
import { isWithinFolder } from '../volume/shadows.js';
import { mayRelocateData } from './images.js';
import { listPostgresImageQuestions } from './postgres-version.js';
import type { InspectedChanges } from './proposal.js';
import type { Risk } from './risk.js';
import { createWarning } from './warning.js';

/**
 * No other mount path helps with the data of another major version, so that question replaces the finding on the mount.
 * A rollback returns to the image that has written the data, unless the data was converted, which has its own question.
 */
export const listPostgresRisks = ({ services, images, isRollback }: InspectedChanges): Risk[] =>
  services.flatMap((change): Risk[] => {
    const { spec, before } = change;
    const aboutImage = before ? listPostgresImageQuestions(spec, before, images) : [];
    if (aboutImage.length > 0) return isRollback ? [] : aboutImage;
    const findProblem = ({ task_template: { container_spec: container } }: ServiceSpec) =>
      findMountProblem(container, images.get(container.image));
    const problem = mayRelocateData(change) ? findProblem(spec) : undefined;
    if (!problem) return [];
    const text = `${spec.name}: ${problem.text}`;
    if (!problem.losesData) return [createWarning('postgres_refuses_mount', text)];
    return before && findProblem(before)?.text === problem.text
      ? []
      : [createQuestion('ANONYMOUS_DATA', [spec.name], text)];
  });

/** Settings that can move the data away from PGDATA. */
const OTHER_DATA_SETTING = /data[_-]directory|config[_-]file/;

const runsPostgres = (container: ContainerSpec): boolean =>
  hasDefaultCommand(container) || recognizeContainerServer(container)?.kind === POSTGRES;

/** Returns the data directory, if the container runs the PostgreSQL of its image and that directory is known. */
export function findPostgresData(container: ContainerSpec, image: ImageVolumes | undefined): string | undefined {
  if (!image?.postgres_data || !runsPostgres(container)) return undefined;
  if (OTHER_DATA_SETTING.test([...container.command, ...container.args].join(' '))) return undefined;
  const path = findServerDataPath(POSTGRES.name, container) ?? image.postgres_data;
  return /^\/[\w./-]*$/.test(path) ? normalizeMountTarget(path) : undefined;
}

interface MountProblem {
  /** What is wrong, and what to do. */
  text: string;
  /** Otherwise, the server refuses to start. */
  losesData: boolean;
}

export function findMountProblem(container: ContainerSpec, image: ImageVolumes | undefined): MountProblem | undefined {
  const mounts = container.mounts.filter(({ source, read_only }) => source !== '' && !read_only);
  const legacy = mounts.find(({ target }) => normalizeMountTarget(target) === LEGACY_POSTGRES_DATA);
  if (!image?.is_exact) return legacy && findLikelyRefusal(container, mounts);
  const data = findPostgresData(container, image);
  if (data === undefined) return undefined;
  const holder = mounts.find(({ target }) => isWithinFolder(data, target));
  const { postgres_major: major } = image;
  if (legacy && major >= 18 && data === getPostgresDataPath(major)) {
    const advice = holder
      ? `Remove the mount of ${legacy.source} there`
      : `Mount ${legacy.source} at ${POSTGRES_HOME} instead. If it has the data of an older version, use that version's tag`;
    const text = `PostgreSQL ${major} keeps its data in ${data}, and refuses to initialize it with a mount at ${LEGACY_POSTGRES_DATA}. ${advice}`;
    return { text, losesData: false };
  }
  const unused = mounts.find(({ target }) => isDataTarget(target, POSTGRES_HOME));
  if (holder || !unused) return undefined;
  const volume = image.targets.map(normalizeMountTarget).findLast((target) => isWithinFolder(data, target));
  const path = volume ?? (isWithinFolder(data, POSTGRES_HOME) ? POSTGRES_HOME : data);
  const text =
    `PostgreSQL keeps its data in ${data}, which is not in ${unused.source}, so each task starts empty. ` +
    `Mount ${unused.source} at ${path} instead of ${unused.target}`;
  return { text, losesData: true };
}

/** The version behind a name is not certain, so the advice is one that suits every version. */
function findLikelyRefusal(container: ContainerSpec, mounts: readonly Mount[]): MountProblem | undefined {
  const major = isOfficialPostgres(container.image) ? parsePostgresMajor(container.image) : undefined;
  if (major === undefined || (major !== 'floating' && major < 18)) return undefined;
  if (!runsPostgres(container) || findServerDataPath(POSTGRES.name, container) !== undefined) return undefined;
  const mayHaveOtherData = mounts.filter(({ target }) => isDataTarget(target, POSTGRES_HOME)).length > 1;
  const advice = mayHaveOtherData
    ? 'Keep only the mount that has the data'
    : `To keep the data there, set PGDATA=${LEGACY_POSTGRES_DATA}`;
  const text = `from version 18 on, PostgreSQL refuses to initialize its data with a mount at ${LEGACY_POSTGRES_DATA}. ${advice}`;
  return { text, losesData: false };
}

/** What the scenarios of the method `postgres` share: a stack "shop" with the volume shop_db, and the target "vault". */
import type { TestContext } from 'node:test';
import { must } from '../../../lib/assert.js';
import { getErrorMessage } from '../../../lib/errors.js';
import type { ArchiveStatus, Volume } from '../../../proto/types.js';
import type { Image } from '../../images/image.js';
import { loadImage } from '../../images/load.js';
import { resticImage } from '../../images/restic.js';
import { asSoonAs } from '../../lab/run.js';
import { available } from '../available.js';
import type { Cluster } from '../cluster.js';
import { folder } from '../folder.js';

/** Starts a cluster whose hosts have these images, and that of restic. Returns undefined if the test is skipped. */
export async function clusterWith(
  t: TestContext,
  wanted: Promise<Image>[],
  up: () => Promise<Cluster>,
): Promise<Cluster | undefined> {
  const images = await available(t, Promise.all([...wanted, resticImage()]));
  if (!images) return undefined;
  const cluster = await up();
  await Promise.all(images.map((image) => loadImage(cluster.lab, image)));
  return cluster;
}

/** Returns the command that prints only the rows of the statements, and fails at the first error. */
export const psql = (user: string, statements: readonly string[] = []): string[] => [
  ...['psql', '--username', user, '--quiet', '--no-align', '--tuples-only', '--set', 'ON_ERROR_STOP=1'],
  ...statements.flatMap((statement) => ['--command', statement]),
];

export class PostgresStack {
  readonly cluster: Cluster;
  protected readonly write: ReturnType<typeof folder>;

  protected constructor(t: TestContext, cluster: Cluster) {
    this.cluster = cluster;
    this.write = folder(t);
  }

  async volume(name = 'shop_db'): Promise<Volume> {
    return must(
      (await this.cluster.volumes()).find((volume) => volume.name === name),
      `the volume ${name}`,
    );
  }
  /** Waits until the archive's status meets the condition, and returns it. */
  async reaches(what: string, condition: (status: ArchiveStatus, volume: Volume) => boolean): Promise<ArchiveStatus> {
    let volume: Volume | undefined;
    const look = async (): Promise<boolean> => {
      volume = await this.volume();
      const { archive } = volume.backup_status;
      return archive !== null && condition(archive, volume);
    };
    try {
      await asSoonAs(what, look, { everyMs: 200 });
    } catch (error) {
      const state = JSON.stringify({ operation: volume?.operation, backup_status: volume?.backup_status });
      throw new Error(`${getErrorMessage(error)}\nlast state of the volume: ${state}`, { cause: error });
    }
    return must(volume?.backup_status.archive, 'the status');
  }
}

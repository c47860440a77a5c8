/** Removes images, even if the disk is completely full. All functions throw the errors of EngineClient.delete. */
import { isDiskFull } from '../../lib/disk.js';
import { EngineFailure, type EngineClient } from '../client.js';

export type ImageRemover = Pick<EngineClient, 'get' | 'delete'>;

/** An image as an engine lists or describes it. */
export interface NamedImage {
  Id: string;
  RepoTags?: string[] | null | undefined;
  RepoDigests?: string[] | null | undefined;
}

/** Engines before 25 write "<none>" for missing names. */
export const dropPlaceholders = (names: NamedImage['RepoTags']): string[] =>
  (names ?? []).filter((name) => !name.includes('<none>'));

/**
 * Returns the image's tags. They may include names with a digest, which engines that store images in containerd list as
 * tags.
 */
export const getImageTags = ({ RepoTags }: NamedImage): string[] => dropPlaceholders(RepoTags);
export const getImageNames = (image: NamedImage): string[] => [
  ...new Set([...getImageTags(image), ...dropPlaceholders(image.RepoDigests)]),
];

const hasStatus = (error: unknown, status: number): boolean =>
  error instanceof EngineFailure && error.statusCode === status;

/** Untags an image, and removes it with its last name. Resolves to false if a container or another image needs it. */
export async function removeImageName(engine: ImageRemover, name: string): Promise<boolean> {
  try {
    const { Id } = await engine.get<NamedImage>(`/images/${name}/json`);
    await engine.delete(`/images/${name}`).catch(async (error: unknown) => {
      if (!isDiskFull(error)) throw error;
      // The disk is full: the engine has dropped the name in memory, but failed to persist that. If the image has no
      // name left, remove it by its id, which needs no write.
      const remainingNames = getImageNames(await engine.get<NamedImage>(`/images/${Id}/json`));
      if (remainingNames.includes(name)) throw error;
      if (remainingNames.length === 0) await engine.delete(`/images/${Id}`);
    });
    return true;
  } catch (error) {
    if (hasStatus(error, 409)) return false;
    if (hasStatus(error, 404)) return true;
    throw error;
  }
}

/**
 * Removes an image with all its names. The caller must first check that no container uses the image: the engine would
 * remove all other names, and only then refuse to remove the last one.
 */
export async function removeImage(engine: ImageRemover, image: NamedImage): Promise<boolean> {
  for (const name of [...getImageNames(image), image.Id]) if (!(await removeImageName(engine, name))) return false;
  return true;
}

/**
 * Calls from a manager to a node about staging volumes. A staging volume receives the data of a move or a restore. No
 * task sees the data until it is complete, and replaces the data of the real volume.
 */
import type { MovedSeed } from '../../project/calls.js';

/** Returns the name of the staging volume for one attempt of an operation. */
export const formatStagingVolumeName = (volume: string, { id, attempts }: { id: string; attempts: number }): string =>
  `${volume}.incoming-${id.slice(0, 8)}-${attempts}`;

export interface StagingCalls {
  /**
   * Atomically replaces the volume's data with that of the staging volume. The volume's previous data is set aside as
   * another volume, whose name is returned in `setAside` ("" if there was no data). Throws IN_USE while a running
   * container mounts the volume.
   *
   * The node then stores `mark` beside the files. The result repeats it, if the node has stored it.
   * `seed` is the record of which of the files came from a deploy's upload.
   */
  'staging-adopt': {
    request: {
      volume: string;
      staging: string;
      labels: Record<string, string>;
      mark?: string;
      seed?: MovedSeed | undefined;
    };
    result: { setAside: string; mark?: string };
  };
  /** Creates a staging volume that stays empty. */
  'staging-create': { request: { volume: string; staging: string }; result: object };
  /** Removes all staging volumes of the volume that no running call is using. */
  'staging-discard': { request: { volume: string }; result: object };
}

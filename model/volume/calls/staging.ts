/**
 * A staging volume receives the data of a move or a restore. No task sees it until it is whole and takes the place of
 * the volume.
 */
import type { MovedSeed } from '../../project/calls.js';

/** Returns the name of the staging volume for one attempt of an operation. */
export const stagingName = (volume: string, { id, attempts }: { id: string; attempts: number }): string =>
  `${volume}.incoming-${id.slice(0, 8)}-${attempts}`;

export interface StagingCalls {
  /**
   * Makes the staging volume's data that of the volume, whole or not at all. Data that the volume had is set aside as
   * another volume, whose name is `setAside`; "" if it had none. Then the volume gets `mark`, which the result repeats
   * if the node can keep it. Throws IN_USE while a container with the volume runs.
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
  /** Removes all staging volumes of the volume that no call uses. */
  'staging-discard': { request: { volume: string }; result: object };
}

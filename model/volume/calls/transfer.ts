/**
 * The calls that copy a volume into a staging volume (staging.ts) of another node, in passes. Each pass carries what
 * has changed since the one before. Only the last one carries folders, symbolic links and special files.
 */
import type { MovedSeed } from '../../project/calls.js';

/** The user and the group of a host that are root in its containers. */
export interface Root {
  uid: number;
  gid: number;
}

export interface Transfer {
  volume: string;
  /** Also tells the transfer from earlier ones of the volume. */
  staging: string;
}

/** What a pass would carry. */
export interface Changes {
  /** Of the changed files, without their holes. */
  bytes: number;
  files: number;
  /** The number of all entries that are no files. */
  others: number;
}

export interface TransferCalls {
  /** On the new node: creates the staging volume. Throws if the data could not take the volume's place in the end. */
  'transfer-open': { request: Transfer; result: { root: Root; freeBytes: number } };
  /**
   * On the old node: finds what the next pass must carry. For the `last` one, no container with the volume may run.
   * Throws VOLUME_MISSING unless the volume is the copy with `mark`.
   */
  'transfer-scan': { request: Transfer & { last: boolean; mark?: string }; result: Changes };
  /**
   * On the old node: sends what the scan has found as the download of the call, with the owners for the host of `root`.
   * The download has the paths to remove, each with a zero byte at its end, then another zero byte, then a tar file.
   * `digest` stands for the names, kinds, sizes and times of all entries.
   */
  'transfer-send': {
    request: Transfer & { root: Root };
    result: { digest: string; labels: Record<string, string>; seed?: MovedSeed | undefined };
  };
  /** On the new node: applies that download, which is the upload of the call, and writes the result to the disk. */
  'transfer-receive': { request: Transfer & { last: boolean }; result: { digest: string } };
  /** On the old node: forgets the transfer. */
  'transfer-close': { request: Transfer; result: object };
  /**
   * Pulls an image, so that a task need not wait for it. Throws IMAGE_NOT_FOUND if a task could not start. `tagAs`: a
   * further name for it, since a pull by digest leaves no tag, and a plain prune then removes the image.
   */
  'image-prepare': { request: { image: string; login: string; neverPull: boolean; tagAs?: string }; result: object };
  /**
   * Returns how many of these layers the engine has, from the lowest on, and the id of an image with them. `stacks`: only
   * the built images of these count. `partial`: the names of the partial images that have no other layers. Nodes before
   * 0.15.0 leave it out.
   */
  'image-layers': {
    request: { layers: readonly string[]; stacks?: readonly string[] };
    result: { present: number; image: string; partial?: string[] };
  };
  /** Removes partial images (model/image/partial.ts), and ignores all other names. */
  'image-remove-partial': { request: { names: string[] }; result: object };
}

/**
 * Calls from a manager to nodes that copy a volume into a staging volume on another node. The manager relays the bytes:
 * what the old node streams to it (a call's download), it streams to the new node (a call's upload). The copy takes
 * several passes, each of which transfers what has changed since the previous one. Only the last pass transfers
 * folders, symbolic links and special files.
 */
import type { MovedSeed } from '../../project/calls.js';

/** The user and group ids on a host to which root in its containers is mapped. */
export interface ContainerRootIds {
  uid: number;
  gid: number;
}

export interface TransferRef {
  volume: string;
  /** The name of the staging volume. It also distinguishes this transfer from earlier transfers of the volume. */
  staging: string;
}

/** What the next pass would transfer. */
export interface TransferChanges {
  /** The size of the changed files, without the holes of sparse files. */
  bytes: number;
  files: number;
  /** The number of all entries that are not regular files. */
  others: number;
}

export interface TransferCalls {
  /** On the new node: creates the staging volume. Throws if the data could not replace the volume later. */
  'transfer-open': { request: TransferRef; result: { root: ContainerRootIds; freeBytes: number } };
  /**
   * On the old node: finds what the next pass must transfer. For the `last` pass, no running container may mount the
   * volume. Throws VOLUME_MISSING unless the volume is the copy identified by `mark`.
   */
  'transfer-scan': { request: TransferRef & { last: boolean; mark?: string }; result: TransferChanges };
  /**
   * On the old node: sends what the scan has found as the call's download, with file owners mapped for the new node's
   * `root`. The download contains the paths to remove, each terminated by a zero byte, then another zero byte, then a
   * tar file. `digest` is a checksum of the names, kinds, sizes and times of all entries. `seed` lists those of the
   * volume's files that a deploy has uploaded from the user's Compose project.
   */
  'transfer-send': {
    request: TransferRef & { root: ContainerRootIds };
    result: { digest: string; labels: Record<string, string>; seed?: MovedSeed | undefined };
  };
  /**
   * On the new node: applies the output of `transfer-send`, which is this call's upload, and syncs the result to disk.
   */
  'transfer-receive': { request: TransferRef & { last: boolean }; result: { digest: string } };
  /** On the old node: discards the state of the transfer. */
  'transfer-close': { request: TransferRef; result: object };
  /**
   * On the new node: pulls an image, so that a task need not wait for it. Throws IMAGE_NOT_FOUND if a task could not
   * start. `tagAs` is an additional name for the image, since a pull by digest leaves no tag, and a plain prune then
   * removes the image.
   */
  'image-prepare': { request: { image: string; login: string; neverPull: boolean; tagAs?: string }; result: object };
  /**
   * Returns how many of these layers the engine has, counted from the base layer, and the id of an image with them.
   * With `stacks`, only images built for these stacks count. `partial` lists the partial images (see
   * `image-remove-partial`) that consist only of these layers.
   */
  'image-layers': {
    request: { layers: readonly string[]; stacks?: readonly string[] };
    result: { present: number; image: string; partial: string[] };
  };
  /**
   * Removes partial images, and ignores all other names. A partial image has only the first layers of an image, and is
   * loaded while the rest is still being uploaded.
   */
  'image-remove-partial': { request: { names: string[] }; result: object };
}

/**
 * Remembers the last patch that this browser has downloaded for each stack, since the server cannot see the checkout.
 * It has the content of the patched files, as the download has, so a sign-out deletes it.
 */
import type { PatchedFile } from '../../protocol/deploy.js';
import { USER_DATA_PREFIX } from '../link/token.js';

export interface DownloadedPatch {
  /** Counts the stack's patches, from 1. */
  number: number;
  files: PatchedFile[];
}

const toKey = (stack: string): string => `${USER_DATA_PREFIX}patch.${stack}`;

export const findDownloadedPatch = (stack: string): DownloadedPatch | undefined =>
  (JSON.parse(localStorage.getItem(toKey(stack)) ?? 'null') as DownloadedPatch | null) ?? undefined;

export function rememberDownloadedPatch(stack: string, patch: DownloadedPatch): void {
  try {
    localStorage.setItem(toKey(stack), JSON.stringify(patch));
  } catch {
    // The storage is full. The next patch then has all edits.
    localStorage.removeItem(toKey(stack));
  }
}

/** A browser renames a second download of one name, and `git apply` would then get the first. */
export const formatPatchName = (stack: string, number: number): string =>
  `${stack}${number > 1 ? `-${number}` : ''}.patch`;

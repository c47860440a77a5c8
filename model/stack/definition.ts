/** Rules for the files that the managers store with a deploy. Both the client and the managers apply them. */
import { limits } from '../../lib/limits.js';
import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import { getCodec } from '../../proto/messages.js';
import { isRelativePath } from '../project/manifest.js';

export const measureStackFiles = (files: StackFiles): number => getCodec('StackFiles').encode(files).length;

export const fitsStackFilesLimit = (files: StackFiles): boolean =>
  files.files.length <= limits.page_upload_files_max && measureStackFiles(files) <= limits.stack_files_bytes_max;

/** Whether the files were pasted or picked in the web UI, and did not come with a project's folder. */
export const beganInWebUi = ({ is_uploaded, is_remote }: StackFiles): boolean => is_uploaded && !is_remote;

/**
 * Whether a stored path may be written below the stack file's folder. Whoever deploys chooses the paths, and git would
 * run what they put into ".git".
 */
export const isInsideCheckout = (path: string): boolean => isRelativePath(path) && !/(^|\/)\.git(\/|$)/i.test(path);

/** The size limit of the files that the managers store with a deploy. Both the client and the managers apply it. */
import { limits } from '../../lib/limits.js';
import type { StackFiles } from '../../proto/gen/swarm/v1/StackFiles.js';
import { getCodec } from '../../proto/messages.js';

export const measureStackFiles = (files: StackFiles): number => getCodec('StackFiles').encode(files).length;

export const fitsStackFilesLimit = (files: StackFiles): boolean =>
  files.files.length <= limits.page_upload_files_max && measureStackFiles(files) <= limits.stack_files_bytes_max;

/**
 * The child process that parses a stack uploaded to the web UI. The web UI's server starts one such process for each
 * upload (reader.ts). The process sends the result to its parent, and exits.
 */
import { getPriority, setPriority } from 'node:os';
import { getErrorMessage } from '../../../lib/errors.js';
import { setOwnOomScore } from '../../../lib/oom-score.js';
import { readUpload, type UploadReadResult, type UploadToRead } from './read-upload.js';

/** A string is an error message that says why the files could not be read at all. */
export type ReaderResponse = UploadReadResult | string;

function handleUpload(upload: UploadToRead): ReaderResponse {
  try {
    return readUpload(upload);
  } catch (error) {
    return getErrorMessage(error);
  }
}

// The upload determines how much CPU and memory this process uses, so give up swarmd's priority and its protection from
// the OOM killer.
setOwnOomScore(0);
if (getPriority() < 0) setPriority(0);
process.once('message', (upload: UploadToRead) => process.send?.(handleUpload(upload)));

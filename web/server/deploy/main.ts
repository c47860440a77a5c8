/**
 * The child process that parses the stacks uploaded to the web UI, one after the other. It sends each result to its
 * parent (reader.ts), and exits when it has been idle for the milliseconds of its argument, or the parent is gone.
 */
import { getPriority, setPriority } from 'node:os';
import { SystemClock, type Cancel } from '../../../lib/clock.js';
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
const idleMs = Number(process.argv[2]);
const clock = new SystemClock();
let cancelExit: Cancel | undefined;
process.on('message', (upload: UploadToRead) => {
  cancelExit?.();
  process.send?.(handleUpload(upload));
  cancelExit = clock.after(idleMs, () => process.disconnect?.());
});
process.once('disconnect', () => cancelExit?.());

/** The process that reader.ts starts. It answers one upload, and ends. */
import { getPriority, setPriority } from 'node:os';
import { messageOf } from '../../../lib/errors.js';
import { setOwnOomScore } from '../../../lib/oom-score.js';
import { readUpload, type Reading, type UploadToRead } from './read-upload.js';

/** A text says why the files could not be read at all. */
export type ReaderAnswer = Reading | string;

function answerTo(upload: UploadToRead): ReaderAnswer {
  try {
    return readUpload(upload);
  } catch (error) {
    return messageOf(error);
  }
}

// An upload decides how much this process uses, so it does not keep swarmd's priority.
setOwnOomScore(0);
if (getPriority() < 0) setPriority(0);
process.once('message', (upload: UploadToRead) => process.send?.(answerTo(upload)));

/** The process that reader.ts starts. It answers one upload, and ends. */
import { messageOf } from '../../../lib/errors.js';
import type { Upload } from '../../protocol/deploy.js';
import { readUpload, type Reading } from './read-upload.js';

/** A text says why the files could not be read at all. */
export type ReaderAnswer = Reading | string;

function answerTo(upload: Upload): ReaderAnswer {
  try {
    return readUpload(upload);
  } catch (error) {
    return messageOf(error);
  }
}

process.once('message', (upload: Upload) => process.send?.(answerTo(upload)));

/** The process that reader.ts starts. It answers one upload, and ends. */
import { messageOf } from '../../../lib/errors.js';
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

process.once('message', (upload: UploadToRead) => process.send?.(answerTo(upload)));

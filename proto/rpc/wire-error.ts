/** Converts the final status of a gRPC call to a SwarmError, the reverse of to-status.ts. */
import { isErrorCode, SwarmError, swarmError } from '../../lib/errors.js';
import { limits } from '../../lib/limits.js';
import type { Question } from '../gen/swarm/v1/Question.js';
import { getCodec } from '../messages.js';
import { GRPC_STATUS, type CallStatus } from './status.js';

/** Keys of the trailing metadata, for the values that a gRPC status has no field for. */
export const CODE_KEY = 'swarm-error-code';
export const LEADER_KEY = 'swarm-leader';
export const QUESTIONS_KEY = 'swarm-questions';

const getQuestionCodec = () => getCodec<Question, Question>('Question');

/** Questions that do not fit are left out. The caller gets them when it has answered the others. */
export function encodeQuestions(questions: readonly Question[]): string {
  let size = 0;
  return questions
    .map((question) => Buffer.from(getQuestionCodec().encode(question)).toString('base64'))
    .filter(({ length }) => (size += length + 1) <= limits.error_questions_bytes_max)
    .join();
}

function decodeQuestions(encoded: unknown): Question[] {
  if (typeof encoded !== 'string' || encoded === '') return [];
  try {
    return encoded.split(',').map((each) => getQuestionCodec().decode(Buffer.from(each, 'base64')));
  } catch {
    // The call must still end, and the error's text names the consents too.
    return [];
  }
}

/** `addr` and `method` describe the other side in the error if it did not respond. */
export function fromServiceError(error: Error & CallStatus, addr: string, method: string): SwarmError {
  const [code] = error.metadata?.get(CODE_KEY) ?? [];
  const [leader] = error.metadata?.get(LEADER_KEY) ?? [];
  if (typeof code === 'string' && isErrorCode(code)) {
    const questions = decodeQuestions(error.metadata?.get(QUESTIONS_KEY)[0]);
    return new SwarmError(code, error.details, {
      cause: error,
      questions,
      ...(typeof leader === 'string' && { leader }),
    });
  }
  switch (error.code) {
    case GRPC_STATUS.UNIMPLEMENTED:
      return swarmError('UNIMPLEMENTED', { addr, method }, { cause: error });
    case GRPC_STATUS.CANCELLED:
      return swarmError('CANCELLED', { why: error.details }, { cause: error });
    case GRPC_STATUS.RESOURCE_EXHAUSTED:
      return swarmError(
        'LIMIT_REACHED',
        { what: `a message of ${method}`, limit: limits.message_bytes_max },
        { cause: error },
      );
    case GRPC_STATUS.DEADLINE_EXCEEDED:
      return swarmError('UNREACHABLE', { addr, detail: `no answer to ${method} in time` }, { cause: error });
    default:
      return swarmError('UNREACHABLE', { addr, detail: extractCause(error.details) }, { cause: error });
  }
}

/** Extracts WHY from the message of grpc-js: "No connection established. Last error: Error: WHY. Resolution note: ". */
function extractCause(details: string): string {
  return /^No connection established\. Last error: (?:Error: )?(.+?)\. Resolution note: /.exec(details)?.[1] ?? details;
}

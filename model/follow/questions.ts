import { limits } from '../../lib/limits.js';
import type { Question } from '../questions/question.js';

/**
 * Returns the first question, and as many more as fit into the message of a commit's attempt. An approval covers only
 * these, so the others come with the next attempt.
 */
export function selectShownQuestions(questions: readonly Question[]): Question[] {
  const fit = (shown: readonly Question[]): boolean =>
    Buffer.byteLength(shown.map(({ text }) => text).join('. ')) <= limits.follow_message_bytes_max;
  return questions.filter((_, index) => index === 0 || fit(questions.slice(0, index + 1)));
}

/** Questions, and the errors that carry them to users. */
import { hasCode, SwarmError, swarmError } from '../../lib/errors.js';
import { questionErrors } from '../../lib/errors/questions.js';
import { mergeSentences } from '../../lib/merge-sentences.js';
import type { Question } from '../../proto/gen/swarm/v1/Question.js';

export type { Question };
export type QuestionCode = keyof typeof questionErrors;

export const QUESTION_CODES = Object.keys(questionErrors) as QuestionCode[];

export const isQuestionCode = (code: string): code is QuestionCode => Object.hasOwn(questionErrors, code);

export const createQuestion = (code: QuestionCode, objects: readonly string[], text: string): Question => ({
  code,
  objects: [...objects],
  text,
});

/** The first sentence of a text is its finding. The others are advice, of which each is needed only once. */
function joinTexts(texts: readonly string[]): string {
  const sentences = mergeSentences(texts).map((text) => text.split(/\. (?=[A-Z])/));
  const said = new Set<string>();
  const isNew = (sentence: string): boolean => said.size < said.add(sentence).size;
  return sentences.flatMap(([finding = '', ...advice]) => [finding, ...advice.filter(isNew)]).join('. ');
}

/** Returns one question for each code. What several services have in common is said once. */
export const mergeQuestions = (questions: readonly Question[]): Question[] =>
  [...Map.groupBy(questions, ({ code }) => code)].map(([code, group]) => ({
    code,
    objects: [...new Set(group.flatMap(({ objects }) => objects))],
    text: joinTexts(group.map(({ text }) => text)),
  }));

/** Returns the question's text, and how to answer it. A newer manager may ask what this program has no flag for. */
export const describeQuestion = ({ code, text }: Question): string =>
  isQuestionCode(code)
    ? swarmError(code, { changes: text }).message
    : `${text}. This command is too old to accept that. Upgrade swarm-ts where it runs`;

class QuestionError extends SwarmError {
  readonly questions: readonly Question[];

  constructor(questions: readonly Question[]) {
    const code = questions[0]?.code ?? '';
    super(isQuestionCode(code) ? code : 'CALLER_TOO_OLD', questions.map(describeQuestion).join('\n'));
    this.questions = questions;
  }
}

/** The error has the code of the first question, and a line for each code. */
export const createQuestionError = (questions: readonly Question[]): SwarmError =>
  new QuestionError(mergeQuestions(questions));

/**
 * Returns the questions that an error asks. An error from another process has only its code and message, so its
 * questions name no objects.
 */
export function listAskedQuestions(error: unknown): readonly Question[] {
  if (error instanceof QuestionError) return error.questions;
  if (!(error instanceof SwarmError) || !QUESTION_CODES.some((code) => hasCode(error, code))) return [];
  return error.message.split('\n').flatMap((line) =>
    QUESTION_CODES.flatMap((code) => {
      const advice = swarmError(code, { changes: '' }).message;
      return line.endsWith(advice) ? createQuestion(code, [], line.slice(0, -advice.length)) : [];
    }),
  );
}

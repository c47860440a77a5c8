// Original file: proto/question.proto


export interface QuestionInput {
  'code'?: (string);
  'objects'?: (string)[];
  'text'?: (string);
  'consents'?: (string)[];
}

export interface Question {
  'code': (string);
  'objects': (string)[];
  'text': (string);
  'consents': (string)[];
}

// Original file: proto/route.proto


export interface ExpenseInput {
  'issuer_id'?: (string);
  'at'?: (string);
}

export interface Expense {
  'issuer_id': (string);
  'at': (string);
}

// Seven sound sagas. `work` says what each task really does, which the checker never sees.

const ORDER = {
  orderId: 'o-1',
  amount: 40,
  limit: 100,
  pause: 0,
  member: true,
  customer: { email: 'e' },
  lines: [{ sku: 'a' }, { sku: 'b' }],
};
const STOCK = ['ReserveStock', 'ReleaseStock'];
const CARD = ['ChargeCard', 'RefundCard'];
const COURIER = ['BookCourier', 'CancelCourier'];

const RETRY = [{ ErrorEquals: ['States.ALL'], MaxAttempts: 2 }];
const ID = { 'orderId.$': '$.orderId' };
const LINE = { ...ID, 'sku.$': '$.line.sku' };
const SKUS = { ...ID, 'skus.$': '$.lines[*].sku' };
const ROW = { orderId: { 'S.$': '$.orderId' } };
const FILE = { Bucket: 'invoices', 'Key.$': '$.orderId' };
const ONLY_PAYLOAD = { OutputPath: '$.Payload' };

const catchAll = (Next, ResultPath = '$.error') => [{ ErrorEquals: ['States.ALL'], ResultPath, Next }];
const branch = (States) => ({ StartAt: Object.keys(States)[0], States });
const storeRef = (ResultPath) => ({ ResultSelector: { 'ref.$': '$.Payload.ref' }, ResultPath });

function api(action, Parameters) {
  return { Type: 'Task', Resource: `arn:aws:states:::${action}`, TimeoutSeconds: 30, Parameters };
}

function invoke(FunctionName, Payload) {
  return api('lambda:invoke', Payload ? { FunctionName, Payload } : { FunctionName, 'Payload.$': '$' });
}

function step(call, next, handler, fields) {
  const ending = next ? { Next: next } : { End: true };
  return { ...call, ...fields, ...(handler && { Catch: catchAll(handler) }), ...ending };
}

function compensation(call, Next) {
  return { ...call, ResultPath: null, Retry: RETRY, Catch: catchAll('AlertOperator', '$.undoError'), Next };
}

function forEachLine(states) {
  const ItemSelector = { ...ID, 'line.$': '$$.Map.Item.Value' };
  return { Type: 'Map', ItemsPath: '$.lines', ItemSelector, ItemProcessor: branch(states) };
}

/** Adds the endings to some states. Each pair has a step and its compensation. */
function saga(states, pairs, overrides) {
  const alert = api('sns:publish', { TopicArn: 'operators', 'Message.$': '$.orderId' });
  const definition = branch({
    ...states,
    AlertOperator: { ...alert, Retry: RETRY, Next: 'Stuck' },
    Stuck: { Type: 'Fail', Error: 'RollbackFailed' },
    Failed: { Type: 'Fail', Error: 'RolledBack' },
    Done: { Type: 'Succeed' },
  });

  const work = { AlertOperator: { alerts: true } };
  for (const [forward, backward] of pairs) {
    work[forward] = { does: forward };
    work[backward] = { undoes: forward };
  }

  const effects = [...new Set(pairs.map(([name]) => `${name} ${ORDER.orderId}`))];
  // The round trip separates the objects that several states share, so that an edit changes only one.
  return { definition: JSON.parse(JSON.stringify(definition)), work, effects, inputs: [ORDER], ...overrides };
}

const EFFECTS_BY_LINE = ['ReserveStock o-1 a', 'ReserveStock o-1 b', 'ChargeCard o-1', 'BookCourier o-1'];

const chain = saga(
  {
    ReserveStock: step(invoke('reserve-stock', SKUS), 'ChargeCard', 'ReleaseStock', storeRef('$.stock')),
    ChargeCard: step(
      invoke('charge-card', { ...ID, 'amount.$': '$.amount' }),
      'BookCourier',
      'RefundCard',
      storeRef('$.charge'),
    ),
    BookCourier: step(
      invoke('book-courier', { ...ID, 'shelf.$': '$.stock.ref', 'receipt.$': '$.charge.ref' }),
      'Done',
      'CancelCourier',
      storeRef('$.courier'),
    ),
    CancelCourier: compensation(invoke('cancel-courier', ID), 'RefundCard'),
    RefundCard: compensation(invoke('refund-card', { ...ID, 'reason.$': '$.error.Cause' }), 'ReleaseStock'),
    ReleaseStock: compensation(invoke('release-stock', SKUS), 'Failed'),
  },
  [STOCK, CARD, COURIER],
  { effects: EFFECTS_BY_LINE },
);

const services = saga(
  {
    CreateOrder: step(api('dynamodb:putItem', { TableName: 'orders', Item: ROW }), 'StoreInvoice', 'DeleteOrder', {
      ResultPath: null,
    }),
    StoreInvoice: step(
      api('aws-sdk:s3:putObject', { ...FILE, 'Body.$': '$.customer' }),
      'ChargeCard',
      'DeleteInvoice',
      { ResultSelector: { 'tag.$': '$.ETag' }, ResultPath: '$.invoice' },
    ),
    ChargeCard: step(invoke('charge-card', { ...ID, 'invoice.$': '$.invoice.tag' }), 'Done', 'RefundCard', {
      ResultPath: '$.charge',
    }),
    RefundCard: compensation(invoke('refund-card', ID), 'DeleteInvoice'),
    DeleteInvoice: compensation(api('aws-sdk:s3:deleteObject', FILE), 'DeleteOrder'),
    DeleteOrder: compensation(api('dynamodb:deleteItem', { TableName: 'orders', Key: ROW }), 'Failed'),
  },
  [['CreateOrder', 'DeleteOrder'], ['StoreInvoice', 'DeleteInvoice'], CARD],
);

const map = saga(
  {
    ChargeCard: step(invoke('charge-card', ID), 'ReserveLines', 'RefundCard', storeRef('$.charge')),
    ReserveLines: step(
      forEachLine({ ReserveStock: step(invoke('reserve-stock', LINE), null, null, ONLY_PAYLOAD) }),
      'BookCourier',
      'ReleaseLines',
      { ResultPath: '$.held' },
    ),
    BookCourier: step(invoke('book-courier', { ...ID, 'shelf.$': '$.held[0].ref' }), 'Done', 'CancelCourier', {
      ResultPath: null,
    }),
    CancelCourier: compensation(invoke('cancel-courier', ID), 'ReleaseLines'),
    ReleaseLines: {
      ...compensation(
        forEachLine({ ReleaseStock: { ...invoke('release-stock', LINE), Retry: RETRY, End: true } }),
        'RefundCard',
      ),
      Retry: undefined,
    },
    RefundCard: compensation(invoke('refund-card', ID), 'Failed'),
  },
  [CARD, STOCK, COURIER],
  { effects: EFFECTS_BY_LINE },
);

const bookings = [
  branch({ BookFlight: step(invoke('book-flight', ID), null, null, storeRef('$.flight')) }),
  branch({
    BookHotel: step(invoke('book-hotel', ID), null, 'NoHotel', ONLY_PAYLOAD),
    NoHotel: { Type: 'Fail', Error: 'NoHotel', CausePath: '$.error.Cause' },
  }),
];
const parallel = saga(
  {
    BookBoth: step({ Type: 'Parallel', Branches: bookings }, 'ChargeCard', 'CancelHotel', {
      ResultSelector: { 'flight.$': '$[0].flight.ref', 'hotel.$': '$[1].ref' },
      ResultPath: '$.trip',
    }),
    ChargeCard: step(invoke('charge-card', { ...ID, 'flight.$': '$.trip.flight' }), 'Done', 'RefundCard', {
      ResultPath: '$.charge',
    }),
    RefundCard: compensation(invoke('refund-card', ID), 'CancelHotel'),
    CancelHotel: compensation(invoke('cancel-hotel', ID), 'CancelFlight'),
    CancelFlight: compensation(invoke('cancel-flight', ID), 'Failed'),
  },
  [['BookFlight', 'CancelFlight'], ['BookHotel', 'CancelHotel'], CARD],
);

const routes = saga(
  {
    Start: {
      Type: 'Pass',
      Parameters: { ...ID, 'member.$': '$.member', 'amount.$': '$.amount', 'limit.$': '$.limit' },
      Next: 'IsMember',
    },
    IsMember: {
      Type: 'Choice',
      Choices: [{ Variable: '$.member', BooleanEquals: true, Next: 'GetDiscount' }],
      Default: 'FullPrice',
    },
    GetDiscount: step(invoke('get-discount', ID), 'ReserveStock', 'FullPrice', storeRef('$.price')),
    FullPrice: { Type: 'Pass', Result: { ref: 'list' }, ResultPath: '$.price', Next: 'ReserveStock' },
    ReserveStock: step(invoke('reserve-stock', ID), 'WithinLimit', 'ReleaseStock', { ResultPath: '$.stock' }),
    WithinLimit: {
      Type: 'Choice',
      Default: 'ReleaseStock',
      Choices: [
        { Variable: '$.member', BooleanEquals: true, Next: 'ChargeCard' },
        { Variable: '$.amount', NumericLessThanPath: '$.limit', Next: 'ChargeCard' },
      ],
    },
    ChargeCard: step(invoke('charge-card', { ...ID, 'tariff.$': '$.price.ref' }), 'Done', 'RefundCard', {
      ResultPath: '$.charge',
    }),
    RefundCard: compensation(invoke('refund-card', ID), 'ReleaseStock'),
    ReleaseStock: compensation(invoke('release-stock', ID), 'Failed'),
  },
  [STOCK, CARD],
  { inputs: [ORDER, { ...ORDER, member: false }, { ...ORDER, member: false, amount: 500 }] },
);

// Each function gets the whole input, and returns it with one more field.
const relay = saga(
  {
    ReserveStock: step(invoke('reserve-stock'), 'Pause', 'ReleaseStock', ONLY_PAYLOAD),
    Pause: { Type: 'Wait', SecondsPath: '$.pause', Next: 'ChargeCard' },
    ChargeCard: step(invoke('charge-card'), 'BookCourier', 'RefundCard', ONLY_PAYLOAD),
    BookCourier: step(invoke('book-courier'), 'Done', 'CancelCourier', ONLY_PAYLOAD),
    CancelCourier: compensation(invoke('cancel-courier'), 'RefundCard'),
    RefundCard: compensation(invoke('refund-card'), 'ReleaseStock'),
    ReleaseStock: compensation(invoke('release-stock'), 'Failed'),
  },
  [STOCK, CARD, COURIER],
  { echoes: true },
);

// The first reply replaces the input, and later results are stored in it. Only a completed charge has a receipt to refund.
const unwrapped = saga(
  {
    ReserveStock: step(invoke('reserve-stock', ID), 'ChargeCard', 'ReleaseStock', ONLY_PAYLOAD),
    ChargeCard: step(invoke('charge-card', ID), 'BookCourier', 'VoidCard', storeRef('$.charge')),
    BookCourier: step(invoke('book-courier', ID), 'Done', 'CancelCourier', storeRef('$.courier')),
    CancelCourier: compensation(invoke('cancel-courier', ID), 'RefundCard'),
    RefundCard: compensation(invoke('refund-card', { ...ID, 'receipt.$': '$.charge.ref' }), 'ReleaseStock'),
    VoidCard: compensation(invoke('void-card', ID), 'ReleaseStock'),
    ReleaseStock: compensation(invoke('release-stock', ID), 'Failed'),
  },
  [STOCK, CARD, ['ChargeCard', 'VoidCard'], COURIER],
  { echoes: true },
);

export const SAGAS = { chain, services, map, parallel, routes, relay, unwrapped };

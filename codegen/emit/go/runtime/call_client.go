package runtime

import (
	"container/list"
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"
)

// callClient has the calls of a client, and its successive connections.
//
// A call is waiting until it has an id and the connection has capacity. Then it is sent. A sent call that times out or is
// cancelled is abandoned: its caller has an error, and the server gets the flow's cancel. But the call keeps its id and its
// place until its last answer, so that this cannot be taken for that of another call. If that answer does not come either,
// the call is lost: it keeps only its id.
//
// A DEALER can reach an older server at any time. A call is refused when such a server has said that it lacks the call's
// version. Only such a call is sent a second time, once the client has chosen a version again.
//
// One lock guards the client, its connections and its calls.
type callClient struct {
	callMonitor
	table    *callTable
	settings callClientSettings
	isDealer bool
	versions []int                // those that the client may use, oldest first
	flows    map[string]*callFlow // by their names
	routes   map[string]callRoute // by the names of answers
	alarms   callAlarms[*callProgress]

	ctx    context.Context // is done when the client begins to close
	cancel context.CancelFunc
	done   chan struct{}
	// turn is held while OnMessage runs, which may outlast its connection.
	turn chan struct{}

	connection *callConnection // nil while there is none
	started    uint64
	counts     [callOver + 1]int
	waiting    list.List // of *callProgress, oldest first
	urgent     list.List // the same for the calls that may overtake those
	aside      map[callAside]*list.List
	closing    int          // the connections that have ended, and whose links are still open
	lastLoss   string       // why the previous connection has ended
	end        *callFailure // nil while the client is open

	// doubt is the newest possible loss of messages of Send.
	doubt *CallPeerError
}

// callRoute says how to find the call of a message.
type callRoute struct {
	flow *callFlow
	part *callPart
}

// callHandle is what a generated client has of its core.
type callHandle struct {
	client *callClient
	// connection is set for the client that OnConnect gets.
	connection *callConnection
}

func callNewClient(table *callTable, settings callClientSettings, isDealer bool) (*callClient, error) {
	c := &callClient{table: table, settings: settings, isDealer: isDealer, versions: table.versions}
	if version := int(settings.Version); version != 0 {
		if !slices.Contains(table.versions, version) {
			return nil, fmt.Errorf("the option Version is %d: it must be one of %v", version, table.versions)
		}
		c.versions = []int{version}
	} else if table.negotiation == nil {
		c.versions = c.versions[len(c.versions)-1:]
	}
	c.init(settings.OnError)
	c.alarms = callAlarms[*callProgress]{lock: c, ring: c.checkTime}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.done, c.turn = make(chan struct{}), make(chan struct{}, 1)
	c.flows, c.routes, c.aside = map[string]*callFlow{}, map[string]callRoute{}, map[callAside]*list.List{}
	for _, flow := range table.flows {
		if c.newestOf(flow) != callNoVersion {
			c.addFlow(flow)
		}
	}
	return c, nil
}

// addFlow lets the last flow win where several share an answer. They have the same match, so any of them finds the id.
func (c *callClient) addFlow(flow *callFlow) {
	c.flows[flow.name] = flow
	for _, part := range flow.answers {
		c.routes[part.name] = callRoute{flow, part}
	}
	for _, own := range []*callOwn{flow.cancel, flow.failure} {
		if own != nil {
			c.routes[own.answer.name] = callRoute{flow, own.answer}
		}
	}
}

// newestOf returns the client's newest version that has a flow, or with nil its newest one.
func (c *callClient) newestOf(flow *callFlow) int {
	for _, version := range slices.Backward(c.versions) {
		if flow == nil || slices.Contains(flow.versions, version) {
			return version
		}
	}
	return callNoVersion
}

// attach makes a link the client's connection. It returns nil if the client has closed meanwhile.
func (c *callClient) attach(link callLink) *callConnection {
	c.Lock()
	defer c.Unlock()
	if c.end != nil {
		c.afterUnlock(link.reset)
		return nil
	}
	n := &callConnection{client: c, link: link, calls: map[callKey]*callProgress{}, nextIDs: map[string]uint64{}}
	n.followUpIDs = map[callID]bool{}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	n.pushCtx = context.WithValue(n.ctx, callPushKey{c}, true)
	n.version, n.isSetUp = c.newestOf(nil), c.settings.OnConnect == nil
	c.connection = n
	link.start(n)
	n.askForVersions()
	c.sendWaiting()
	return n
}

// stayConnected opens one link after the other, until the client closes.
func (c *callClient) stayConnected(open func(context.Context) (callLink, error)) {
	for backoff := callBackoffMin; ; backoff = min(2*backoff, callBackoffMax) {
		link, err := open(c.ctx)
		if err == nil && c.useUntilEnd(link) {
			backoff = callBackoffMin
		}
		delay := max(callBackoffMin, backoff/2+rand.N(backoff/2)).Round(time.Millisecond)
		c.Lock()
		if err != nil {
			c.lastLoss = err.Error()
		}
		if c.end == nil {
			// The server has forgotten what it knew about the connection, such as a subscription.
			c.report(callProblem(CallPeerLost, nil, "%s; connecting again in %v", c.lastLoss, delay))
		}
		c.Unlock()
		select {
		case <-c.ctx.Done():
			return
		case <-time.After(delay):
		}
	}
}

// useUntilEnd reports whether the link was healthy: it has carried a message after OnConnect, or has lasted long.
func (c *callClient) useUntilEnd(link callLink) bool {
	healthyAt := callAfter(callBackoffMax)
	n := c.attach(link)
	if n == nil {
		return false
	}
	<-n.ctx.Done()
	c.Lock()
	defer c.Unlock()
	return n.isHealthy || callNow() > healthyAt
}

func (c *callClient) close() error {
	c.Lock()
	if c.end == nil {
		failure := callFailure{code: CallClosed, reason: "the client was closed"}
		c.end = &failure
		if n := c.connection; n != nil {
			// The server could take the end of the stream for that of a client which still reads, so the calls are cancelled.
			for _, call := range n.callsInOrder() {
				c.giveUp(call, failure)
			}
		}
		c.disconnect(failure)
	}
	c.Unlock()
	<-c.done
	c.Lock()
	defer c.Unlock()
	if c.doubt != nil {
		return c.doubt
	}
	return nil
}

// disconnect ends the present connection, if there is one. A client that reconnects keeps its unsent calls.
func (c *callClient) disconnect(failure callFailure) {
	if !c.settings.Reconnect && c.end == nil {
		c.end = &failure
	}
	c.lastLoss = callErrorText(failure.reason, failure.cause)
	n := c.connection
	if n != nil {
		for _, call := range n.callsInOrder() {
			c.finish(call, nil, call.errorOf(failure))
		}
	}
	for _, call := range c.waitingCalls() {
		if c.end != nil || call.boundTo != nil {
			c.finish(call, nil, call.errorOf(failure))
		}
	}
	if n != nil {
		c.connection = nil
		c.closing++
		n.release(failure)
	}
	c.changed.Broadcast()
	c.finishIfClosed()
}

func (c *callClient) finishIfClosed() {
	if c.end == nil {
		return
	}
	c.cancel()
	c.alarms.stop()
	if c.closing == 0 {
		close(c.done)
	}
}

// noteDoubt tells the program, now and at the close, that messages may be lost. Their Send has returned long ago.
func (c *callClient) noteDoubt(problem *CallPeerError) {
	c.doubt = problem
	c.report(problem)
}

const (
	callBackoffMin = 100 * time.Millisecond
	callBackoffMax = 30 * time.Second
)

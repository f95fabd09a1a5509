package conformance

import (
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
)

// uploadFault is what a link does to one PUT of a file.
type uploadFault int

const (
	storeUnavailable uploadFault = iota + 1 // the request gets the status 503
	responseLost                            // the file is stored, so the next attempt gets the status 412
	storeStalls                             // the request gets no response
	urlExpired                              // from now on the URL gets the status 403, before the body is read
	alreadyStored                           // the same with the status 412
)

var earlyStatuses = map[uploadFault]int{urlExpired: http.StatusForbidden, alreadyStored: http.StatusPreconditionFailed}

// breakUploads applies the faults to the next PUT requests, one to each.
func (l *link) breakUploads(faults ...uploadFault) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.uploadFaults, l.refusedURLs = faults, map[string]int{}
}

// serveFile forwards a request for a file to the node.
func (l *link) serveFile(w http.ResponseWriter, req *http.Request) {
	var fault uploadFault
	l.mu.Lock()
	if req.Method == http.MethodPut && len(l.uploadFaults) > 0 {
		fault, l.uploadFaults = l.uploadFaults[0], l.uploadFaults[1:]
	}
	if status := earlyStatuses[fault]; status != 0 {
		l.refusedURLs[req.URL.String()] = status
	}
	earlyStatus := l.refusedURLs[req.URL.String()]
	l.mu.Unlock()
	node, _ := url.Parse(l.run.servers.node(0).API)
	proxy := httputil.NewSingleHostReverseProxy(node)
	proxy.Transport = httpClient.Transport
	req.Header.Del("Expect") // or the client would get the node's 100 Continue after the proxy's
	switch {
	case req.Header.Get("Authorization") != "":
		http.Error(w, "a bucket rejects a presigned request with a token", http.StatusBadRequest)
	case earlyStatus != 0:
		w.WriteHeader(earlyStatus)
	case fault == storeStalls:
		_, _ = io.Copy(io.Discard, req.Body)
		select {
		case <-req.Context().Done():
		case <-l.run.ctx.Done():
		}
		panic(http.ErrAbortHandler)
	case fault == storeUnavailable:
		_, _ = io.Copy(io.Discard, req.Body)
		w.WriteHeader(http.StatusServiceUnavailable)
	case fault == responseLost:
		proxy.ServeHTTP(httptest.NewRecorder(), req)
		panic(http.ErrAbortHandler)
	default:
		proxy.ServeHTTP(w, req)
	}
}

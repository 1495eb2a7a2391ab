// The web UI and its JSON API, on libmicrohttpd.
//
// `PageService` routes requests, `Access` decides who may do what, and `Content` renders the parts of the page.

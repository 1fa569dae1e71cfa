//go:build go1.25

// The rewriter prepares the files of a program for the scheduler. It inserts a call of Pause wherever a goroutine starts, locks, goes on
// after an Unlock, uses a channel or makes a call, and replaces the types of locks. All line numbers stay the user's.
//
// A delay is possible at any statement, so a wrong guess about a name, such as Lock, does no harm.
//
// Standard input is a JSON object: the scheduler's import path, and for each package the paths of its files with those of their copies.
package main

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"os"
	"path/filepath"
	"slices"
)

// alias is the name under which a file imports the scheduler.
const alias = "_adriftScheduler"

func main() {
	var job struct {
		Scheduler string
		Packages  []map[string]string
	}
	check(json.NewDecoder(os.Stdin).Decode(&job))
	for _, copies := range job.Packages {
		positions, started := token.NewFileSet(), map[string]bool{}
		var files []*file
		for path := range copies {
			source, err := os.ReadFile(path)
			check(err)
			tree, err := parser.ParseFile(positions, path, source, parser.SkipObjectResolution)
			check(err)
			noteStarted(tree, started)
			files = append(files, &file{source: source, tree: tree, positions: positions.File(tree.Pos())})
		}
		for _, each := range files {
			each.insertPauses(started)
			each.replaceLocks()
			each.passDeadlines()
			each.noteHandOvers()
			check(os.WriteFile(copies[each.positions.Name()], each.edited(job.Scheduler), 0o666))
		}
	}
}

type file struct {
	source    []byte
	tree      *ast.File
	positions *token.File
	edits     []edit
}

// An edit replaces a stretch of the source, which is empty for an insertion.
type edit struct {
	from, to token.Pos
	text     string
}

// noteStarted collects the names of the functions with which goroutines start.
func noteStarted(tree *ast.File, started map[string]bool) {
	for node := range ast.Preorder(tree) {
		if statement, ok := node.(*ast.GoStmt); ok {
			started[nameOf(statement.Call.Fun)] = true
		}
	}
}

func (f *file) insertPauses(started map[string]bool) {
	for node := range ast.Preorder(f.tree) {
		var statements []ast.Stmt
		switch node := node.(type) {
		case *ast.FuncDecl:
			if started[node.Name.Name] && node.Body != nil {
				f.pause(node.Body.Lbrace+1, "start")
			}
		case *ast.GoStmt:
			if literal, ok := node.Call.Fun.(*ast.FuncLit); ok {
				f.pause(literal.Body.Lbrace+1, "start")
			}
		case *ast.BlockStmt:
			statements = node.List
		case *ast.CaseClause:
			statements = node.Body
		case *ast.CommClause:
			statements = node.Body
		}
		for at, statement := range statements {
			if gap := gapBefore(statement); gap != "" {
				f.pause(statement.Pos(), gap)
			} else if at > 0 && isUnlock(statements[at-1]) && hasCall(statement) {
				f.pause(statement.Pos(), "unlocked")
			}
		}
	}
}

func (f *file) pause(at token.Pos, before string) {
	position := f.positions.Position(at)
	place := fmt.Sprintf("%s:%d", filepath.Base(position.Filename), position.Line)
	f.edits = append(f.edits, edit{at, at, fmt.Sprintf("%s.Pause(%q, %q); ", alias, place, before)})
}

// gapBefore returns "lock", "channel" or "call" if the statement itself has one, and not only a block or a function within it.
func gapBefore(statement ast.Stmt) (gap string) {
	ast.Inspect(statement, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.BlockStmt, *ast.CaseClause, *ast.CommClause, *ast.GoStmt, *ast.DeferStmt:
			return false
		case *ast.SendStmt, *ast.SelectStmt:
			gap = "channel"
		case *ast.UnaryExpr:
			if node.Op == token.ARROW {
				gap = "channel"
			}
		case *ast.CallExpr:
			switch nameOf(node.Fun) {
			case "Lock", "RLock":
				gap = "lock"
			case "Call":
				gap = "call"
			}
		}
		return gap == ""
	})
	return gap
}

func isUnlock(statement ast.Stmt) bool {
	if statement, ok := statement.(*ast.ExprStmt); ok {
		call, isCall := statement.X.(*ast.CallExpr)
		return isCall && (nameOf(call.Fun) == "Unlock" || nameOf(call.Fun) == "RUnlock")
	}
	return false
}

// hasCall excludes a statement such as a bare return, whose delay no other goroutine could notice.
func hasCall(statement ast.Stmt) bool {
	for node := range ast.Preorder(statement) {
		if _, ok := node.(*ast.CallExpr); ok {
			return true
		}
	}
	return false
}

func nameOf(function ast.Expr) string {
	switch function := function.(type) {
	case *ast.Ident:
		return function.Name
	case *ast.SelectorExpr:
		return function.Sel.Name
	}
	return ""
}

// passDeadlines adds a nanosecond to each sleep for a computed time. A real clock has passed the deadline when such a sleep
// ends, and a loop that waits for that would spin for ever on a clock that stands exactly there.
func (f *file) passDeadlines() {
	isDifference := func(value ast.Expr) bool {
		call, ok := value.(*ast.CallExpr)
		return ok && (nameOf(call.Fun) == "Sub" || nameOf(call.Fun) == "Until")
	}
	differences := map[string]bool{}
	for node := range ast.Preorder(f.tree) {
		if assignment, ok := node.(*ast.AssignStmt); ok && isDifference(assignment.Rhs[0]) {
			differences[f.textOf(assignment.Lhs[0])] = true
		}
		if call, ok := node.(*ast.CallExpr); ok && f.textOf(call.Fun) == "time.Sleep" && len(call.Args) == 1 {
			if duration := call.Args[0]; isDifference(duration) || differences[f.textOf(duration)] {
				f.edits = append(f.edits, edit{duration.End(), duration.End(), "+1"})
			}
		}
	}
}

// noteHandOvers marks a file in which a goroutine may unlock for another, as Go allows. A wrong mark only withholds the proof of a deadlock.
func (f *file) noteHandOvers() {
	if f.unlocksUnlocked(f.tree) {
		f.edits = append(f.edits, edit{f.tree.FileEnd, f.tree.FileEnd, fmt.Sprintf("\nfunc init() { %s.UnlocksForOthers = true }\n", alias)})
	}
}

// unlocksUnlocked reports whether a function, or one within it, has an Unlock without an earlier Lock, or passes an Unlock on.
func (f *file) unlocksUnlocked(function ast.Node) (isFound bool) {
	locked := map[string]bool{}
	called, started := map[ast.Node]bool{}, map[ast.Node]bool{} // called is by the same goroutine
	ast.Inspect(function, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.GoStmt:
			started[node.Call] = true
		case *ast.CallExpr:
			called[node.Fun] = !started[node]
		case *ast.FuncDecl, *ast.FuncLit:
			if node != function && !called[node] {
				isFound = isFound || f.unlocksUnlocked(node)
				return false
			}
		case *ast.SelectorExpr:
			switch node.Sel.Name {
			case "Lock", "RLock", "TryLock", "TryRLock":
				locked[f.textOf(node.X)] = true
			case "Unlock", "RUnlock":
				isFound = isFound || !called[node] || !locked[f.textOf(node.X)]
			}
		}
		return true
	})
	return isFound
}

func (f *file) textOf(node ast.Node) string {
	return string(f.source[f.positions.Offset(node.Pos()):f.positions.Offset(node.End())])
}

func (f *file) replaceLocks() {
	at := slices.IndexFunc(f.tree.Imports, func(each *ast.ImportSpec) bool { return each.Path.Value == `"sync"` })
	if at < 0 {
		return
	}
	name := "sync"
	if own := f.tree.Imports[at].Name; own != nil {
		name = own.Name
	}
	if name == "." || name == "_" {
		return
	}
	for node := range ast.Preorder(f.tree) {
		selector, ok := node.(*ast.SelectorExpr)
		if !ok || selector.Sel.Name != "Mutex" && selector.Sel.Name != "RWMutex" {
			continue
		}
		if left, ok := selector.X.(*ast.Ident); ok && left.Name == name {
			f.edits = append(f.edits, edit{left.Pos(), left.End(), alias})
		}
	}
	// The import must stay in use.
	f.edits = append(f.edits, edit{f.tree.FileEnd, f.tree.FileEnd, fmt.Sprintf("\nvar _ %s.Locker\n", name)})
}

func (f *file) edited(scheduler string) (text []byte) {
	clauseEnd, fileEnd := f.tree.Name.End(), f.tree.FileEnd
	edits := append(f.edits,
		edit{clauseEnd, clauseEnd, fmt.Sprintf("; import %s %q", alias, scheduler)},
		edit{fileEnd, fileEnd, fmt.Sprintf("\nvar _ = %s.Pause\n", alias)},
	)
	slices.SortStableFunc(edits, func(one, other edit) int { return int(one.from - other.from) })
	done := 0
	for _, each := range edits {
		text = append(append(text, f.source[done:f.positions.Offset(each.from)]...), each.text...)
		done = f.positions.Offset(each.to)
	}
	return text
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
